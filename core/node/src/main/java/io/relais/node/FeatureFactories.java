package io.relais.node;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Predicate;

/// Finds the [FeatureFactory] implementations on the class path.
final class FeatureFactories {

  /// Factories from two different jars. A fat jar that keeps only one service file loses at least
  /// one of them, and would silently lack features.
  private static final List<String> WITNESSES =
      List.of(
          "io.relais.features.alarms.AlarmsFeature$Factory",
          "io.relais.features.discovery.DiscoveryFeature$Factory");

  private FeatureFactories() {}

  /// Returns the factories sorted by class name, so that the order of the class path does not
  /// matter.
  static List<FeatureFactory<?>> onClassPath() {
    List<FeatureFactory<?>> found = new ArrayList<>();
    ServiceLoader.load(FeatureFactory.class, FeatureFactories.class.getClassLoader())
        .forEach(found::add);
    found.sort(Comparator.comparing(factory -> factory.getClass().getName()));
    ClassLoader loader = FeatureFactories.class.getClassLoader();
    requireListed(
        found.stream().map(factory -> factory.getClass().getName()).toList(),
        name -> loader.getResource(name.replace('.', '/') + ".class") != null);
    return found;
  }

  static void requireListed(List<String> listed, Predicate<String> isOnClassPath) {
    for (String name : WITNESSES) {
      if (!listed.contains(name) && isOnClassPath.test(name)) {
        throw new IllegalStateException(
            "No service file lists %s. In a fat jar, merge the files in META-INF/services"
                .formatted(name));
      }
    }
  }
}
