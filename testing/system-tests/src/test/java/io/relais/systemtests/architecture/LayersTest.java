package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the packages `cluster`, `node`, `plugins.history`, `features.telemetry` and `manager`:
/// their subpackages form layers, and each layer may use only lower layers. [BrokerLayersTest] has
/// the stricter rules for the broker.
@Tag("repository")
class LayersTest {
  /// A package whose subpackages are layers.
  ///
  /// @param layers the names of the subpackages, lowest first
  /// @param sharedTypes the types of the top package that the layers may use
  record Stack(String top, List<String> layers, Set<String> sharedTypes) {
    Stack(String top, String layers, String... sharedTypes) {
      this(top, List.of(layers.split(" ")), Set.of(sharedTypes));
    }

    boolean isInALayer(JavaClass type) {
      return packageOf(type).startsWith(top + ".");
    }

    boolean isInTopPackage(JavaClass type) {
      return packageOf(type).equals(top);
    }

    String layerOf(JavaClass type) {
      return packageOf(type).substring(top.length() + 1);
    }

    boolean pointsUpward(Dependency dependency) {
      return isInALayer(dependency.getTargetClass())
          && layers.indexOf(layerOf(dependency.getTargetClass()))
              > layers.indexOf(layerOf(dependency.getOriginClass()));
    }

    Stream<Dependency> dependenciesOfLayers() {
      return Product.CLASSES.stream()
          .filter(this::isInALayer)
          .flatMap(type -> type.getDirectDependenciesFromSelf().stream());
    }

    @Override
    public String toString() {
      return top;
    }
  }

  private static final List<Stack> STACKS =
      List.of(
          new Stack(
              "io.relais.cluster",
              "peer log membership state time health checkpoint ordering startup"),
          new Stack(
              "io.relais.node",
              "config extension loader tenant declared feature secrets settings listener authentication store"
                  + " configuration context builtin",
              // This type cannot move, because its full name is also the name of a
              // `META-INF/services` file that users may list in their fat jar builds.
              "FeatureFactory"),
          new Stack("io.relais.plugins.history", "duckdb table summary retention write file query"),
          new Stack(
              "io.relais.features.telemetry",
              "lines imports proposal republish alarm stream history database service rule"
                  + " historyapi board"),
          new Stack(
              "io.relais.manager",
              "group host secrets release terraform installation deployment cloud adoption"));

  static final DescribedPredicate<JavaClass> IN_A_LAYER =
      DescribedPredicate.describe(
          "in a layer", type -> STACKS.stream().anyMatch(stack -> stack.isInALayer(type)));

  static final DescribedPredicate<JavaClass> SHARED =
      DescribedPredicate.describe(
          "a type that is shared with the layers below it",
          type ->
              STACKS.stream()
                  .anyMatch(
                      stack ->
                          stack.isInTopPackage(type)
                              && stack.sharedTypes().contains(topLevelName(type))));

  static List<Stack> stacks() {
    return STACKS;
  }

  @ParameterizedTest
  @MethodSource("stacks")
  void every_subpackage_is_a_listed_layer(Stack stack) {
    Stream<String> found =
        Product.CLASSES.stream().filter(stack::isInALayer).map(stack::layerOf).distinct();

    assertThat(found).containsExactlyInAnyOrderElementsOf(stack.layers());
  }

  @ParameterizedTest
  @MethodSource("stacks")
  void a_layer_uses_only_the_layers_below_it(Stack stack) {
    Stream<Dependency> forbidden = stack.dependenciesOfLayers().filter(stack::pointsUpward);

    assertThat(forbidden).map(Dependency::getDescription).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("stacks")
  void the_layers_use_only_the_listed_types_of_the_top_package(Stack stack) {
    Stream<String> used =
        stack
            .dependenciesOfLayers()
            .map(Dependency::getTargetClass)
            .filter(stack::isInTopPackage)
            .map(LayersTest::topLevelName)
            .distinct();

    assertThat(used).containsExactlyInAnyOrderElementsOf(stack.sharedTypes());
  }

  private static String packageOf(JavaClass type) {
    return type.getBaseComponentType().getPackageName();
  }

  /// The simple name of the outermost class.
  private static String topLevelName(JavaClass type) {
    return type.getBaseComponentType().getName().replaceAll(".*\\.|\\$.*", "");
  }
}
