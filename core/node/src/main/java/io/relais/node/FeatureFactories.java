package io.relais.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the [FeatureFactory] implementations on the class path.
final class FeatureFactories {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureFactories.class);

  private FeatureFactories() {}

  /// Returns the factories sorted by class name, so that the order of the class path does not
  /// matter.
  static List<FeatureFactory<?>> onClassPath() {
    Map<String, FeatureFactory<?>> found = new TreeMap<>();
    for (FeatureFactory<?> factory :
        ServiceLoader.load(FeatureFactory.class, FeatureFactories.class.getClassLoader())) {
      found.put(factory.getClass().getName(), factory);
    }
    try (InputStream list =
        requireNonNull(FeatureFactories.class.getResourceAsStream("released-features.txt"))) {
      new String(list.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(name -> found.computeIfAbsent(name, FeatureFactories::create));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return List.copyOf(found.values());
  }

  private static @Nullable FeatureFactory<?> create(String name) {
    try {
      return Class.forName(name).asSubclass(FeatureFactory.class).getConstructor().newInstance();
    } catch (ClassNotFoundException unused) {
      LOG.debug("{} is not on the class path", name);
      return null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot create " + name, e);
    }
  }
}
