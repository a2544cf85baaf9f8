package io.relais.spi.toolkit;

import java.util.Optional;
import java.util.ServiceLoader;

/// Loads the [Toolkit] implementation once. It uses the class loader of the `Toolkit` interface,
/// because a plugin's class loader cannot see the implementation.
final class InstalledToolkit {
  static final Optional<Toolkit> FOUND =
      ServiceLoader.load(Toolkit.class, Toolkit.class.getClassLoader()).findFirst();

  private InstalledToolkit() {}
}
