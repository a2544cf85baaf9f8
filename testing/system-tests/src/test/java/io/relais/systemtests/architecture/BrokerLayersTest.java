package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the broker's packages form layers, which follow the path of a message through the
/// broker, and that each package uses only lower layers.
@Tag("repository")
class BrokerLayersTest {
  private static final String BROKER = "io.relais.broker";

  /// For each layer, the layers that it may use. The other packages below [#BROKER] must not use
  /// any of these layers.
  private static final Map<String, String> MAY_USE =
      Map.of(
          "loop", "",
          "client", "loop",
          "routing", "loop client",
          "forwarding", "loop routing",
          "events", "loop routing",
          "outbound", "loop client routing forwarding",
          "inbound", "loop client routing forwarding events",
          "session", "loop client routing forwarding events outbound inbound",
          "connection", "loop client routing forwarding events outbound inbound session",
          "administration", "loop session connection");

  /// The types directly in `io.relais.broker` that its layered subpackages may use. These types
  /// cannot be moved to another package.
  private static final Set<String> SHARED_TYPES =
      Set.of(
          // Types whose names must stay the same for compatibility, see docs/frozen-types.md.
          "AckLevel",
          "AckRule",
          "BrokerSettings",
          "ClientObserver",
          "FilterCheck",
          "NodeSettings",
          "OpenListener",
          "SharedPolicy",
          "SubscriptionIdentifiers",
          "Tap",
          // The type of a setting in BrokerSettings.
          "MaintenanceReasonCodes",
          // This type cannot move, because its full name is also the name of a `META-INF/services`
          // file that users may list in their fat jar builds.
          "MessageCopier");

  static final DescribedPredicate<JavaClass> IN_A_LAYER =
      DescribedPredicate.describe(
          "in a layer of the broker", type -> MAY_USE.containsKey(subpackage(type)));

  static final DescribedPredicate<JavaClass> SHARED =
      DescribedPredicate.describe(
          "a shared type of the broker", type -> SHARED_TYPES.contains(topLevelName(type)));

  @Test
  void a_layer_uses_only_the_layers_below_it() {
    Stream<Dependency> forbidden =
        dependencies()
            .filter(dependency -> IN_A_LAYER.test(dependency.getTargetClass()))
            .filter(
                dependency ->
                    !mayUse(dependency.getOriginClass(), subpackage(dependency.getTargetClass())));

    assertThat(forbidden).map(Dependency::getDescription).isEmpty();
  }

  private static boolean mayUse(JavaClass origin, String layer) {
    return origin.getPackageName().equals(BROKER)
        || subpackage(origin).equals(layer)
        || List.of(MAY_USE.getOrDefault(subpackage(origin), "").split(" ")).contains(layer);
  }

  @Test
  void the_layers_use_only_the_listed_types_of_the_top_package() {
    Stream<String> used =
        dependencies()
            .filter(dependency -> IN_A_LAYER.test(dependency.getOriginClass()))
            .map(Dependency::getTargetClass)
            .filter(type -> type.getPackageName().equals(BROKER))
            .map(BrokerLayersTest::topLevelName)
            .distinct();

    assertThat(used).containsExactlyInAnyOrderElementsOf(SHARED_TYPES);
  }

  @Test
  void only_the_old_entry_points_use_the_compatibility_types() throws IOException {
    Set<String> compatibility;
    try (Stream<Path> files =
        Files.list(Product.ROOT.resolve("core/broker/src/main/compat/io/relais/broker"))) {
      compatibility =
          files
              .map(file -> file.getFileName().toString().replace(".java", ""))
              .collect(Collectors.toSet());
    }

    Stream<String> users =
        dependencies()
            .filter(dependency -> compatibility.contains(topLevelName(dependency.getTargetClass())))
            .map(dependency -> topLevelName(dependency.getOriginClass()))
            .filter(name -> !compatibility.contains(name))
            .distinct();

    assertThat(users).containsExactlyInAnyOrder("Administration", "Broker", "BrokerSettings");
  }

  private static Stream<Dependency> dependencies() {
    return Product.CLASSES.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream());
  }

  private static String subpackage(JavaClass type) {
    return type.getPackageName().replace(BROKER + ".", "");
  }

  /// The name of the outermost class, relative to [#BROKER].
  private static String topLevelName(JavaClass type) {
    return type.getBaseComponentType()
        .getName()
        .replace(BROKER + ".", "")
        .replaceFirst("\\$.*", "");
  }
}
