package io.relais.cluster;

import org.jspecify.annotations.Nullable;

/// A setting whose default is different in new installations. Existing installations keep the old
/// default until the operator configures the setting.
///
/// @param setting the name of the setting in the configuration
/// @param since the first `Generation` that has the new default. A generation is the version number
///   of the defaults, which is stored when an installation is created
public record ChangedDefault<T>(String setting, int since, T oldValue, T newValue) {
  /// Returns the value that applies. May be called from any thread.
  ///
  /// @param configured the configured value, or null if the operator has not configured the setting
  public T resolve(@Nullable T configured, Store store) {
    if (configured != null) {
      return configured;
    }
    return isOldIn(store) ? oldValue : newValue;
  }

  /// Whether the installation was created before the default changed. May be called from any
  /// thread.
  public boolean isOldIn(Store store) {
    return store.generation() < since;
  }
}
