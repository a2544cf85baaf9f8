package io.relais.junit;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;

/// Keeps brokers running until all tests have finished, because Spring reuses an application
/// context in later test classes, and that context still needs its broker.
///
/// Owner: JUnit's root context, which closes this object after the last test. Any thread may use
/// this object.
@SuppressWarnings("deprecation") // before 5.13, JUnit closes only a CloseableResource
final class SpringTests implements ExtensionContext.Store.CloseableResource, AutoCloseable {
  private final Map<RelaisExtension, Runnable> stops = new ConcurrentHashMap<>();

  static SpringTests of(ExtensionContext context) {
    return requireNonNull(
        context
            .getRoot()
            .getStore(ExtensionContext.Namespace.GLOBAL)
            .getOrComputeIfAbsent(SpringTests.class, key -> new SpringTests(), SpringTests.class));
  }

  /// Returns whether a test class is a Spring test that inherits the extension from a supertype.
  static boolean share(Class<?> test, RelaisExtension extension) {
    return AnnotationSupport.findRepeatableAnnotations(test, ExtendWith.class).stream()
            .flatMap(annotation -> Stream.of(annotation.value()))
            .anyMatch(extensionType -> extensionType.getSimpleName().equals("SpringExtension"))
        && Stream.concat(Stream.of(test.getSuperclass()), Stream.of(test.getInterfaces()))
            .anyMatch(
                base ->
                    AnnotationSupport.findAnnotatedFieldValues(base, RegisterExtension.class)
                        .contains(extension));
  }

  void add(RelaisExtension extension, Runnable stop) {
    stops.put(extension, stop);
  }

  /// Stops the brokers of all extensions except one.
  ///
  /// @param excluded The extension that keeps running, or null to stop all.
  /// @return Whether any other extension was running.
  boolean stopAllBut(@Nullable RelaisExtension excluded) {
    List<RelaisExtension> others =
        stops.keySet().stream().filter(extension -> extension != excluded).toList();
    others.forEach(
        extension -> Optional.ofNullable(stops.remove(extension)).ifPresent(Runnable::run));
    return !others.isEmpty();
  }

  @Override
  public void close() {
    stopAllBut(null);
  }
}
