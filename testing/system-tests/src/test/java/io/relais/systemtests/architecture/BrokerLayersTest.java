package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the broker's packages form layers, which follow the path of a message through the
/// broker, and that each package uses only lower layers.
@Tag("repository")
class BrokerLayersTest {
  private static final String BROKER = "io.relais.broker";

  /// For each layer, the layers that it may use. The other packages below [#BROKER] must not use
  /// any of these layers, except that `control` uses `administration` and `session`.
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
          "administration",
              "loop client routing forwarding events outbound inbound session connection");

  /// The layers that other modules may use: the operations for operators, listeners, the check of
  /// filters, client events and taps.
  private static final String FOR_OTHER_MODULES =
      "administration connection session events routing";

  private static final DescribedPredicate<JavaClass> IN_A_LAYER =
      DescribedPredicate.describe(
          "in a layer of the broker", type -> MAY_USE.containsKey(subpackage(type)));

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
    String allowed =
        !origin.getPackageName().startsWith(BROKER)
            ? FOR_OTHER_MODULES
            : subpackage(origin).equals("control")
                ? "administration session"
                : MAY_USE.getOrDefault(subpackage(origin), "");
    return origin.getPackageName().equals(BROKER)
        || subpackage(origin).equals(layer)
        || List.of(allowed.split(" ")).contains(layer);
  }

  @Test
  void no_subpackage_uses_the_wiring_in_the_top_package() {
    Stream<Dependency> forbidden =
        dependencies()
            .filter(
                dependency -> dependency.getOriginClass().getPackageName().startsWith(BROKER + "."))
            .filter(
                dependency ->
                    dependency
                        .getTargetClass()
                        .getBaseComponentType()
                        .getPackageName()
                        .equals(BROKER));

    assertThat(forbidden).map(Dependency::getDescription).isEmpty();
  }

  private static Stream<Dependency> dependencies() {
    return Product.CLASSES.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream());
  }

  private static String subpackage(JavaClass type) {
    return type.getPackageName().replace(BROKER + ".", "");
  }
}
