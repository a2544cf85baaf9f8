package io.relais.cluster;

import java.lang.reflect.Proxy;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Implements a large interface for a test that needs only a few of its methods.
public final class Fakes {
  private Fakes() {}

  /// @param results the result of each method, by its name
  public static <T> T fake(Class<T> type, Function<String, @Nullable Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> results.apply(method.getName())));
  }
}
