package io.relais.spi.toolkit;

import java.util.Optional;
import java.util.ServiceLoader;

/// Looks for the [Toolkit] once. The class loader of a plugin would not find it.
final class InstalledToolkit {
  static final Optional<Toolkit> FOUND =
      ServiceLoader.load(Toolkit.class, Toolkit.class.getClassLoader()).findFirst();

  private InstalledToolkit() {}
}
