package io.relais.cluster;

import org.jspecify.annotations.Nullable;

/// The default of a setting that is different in new installations. Existing installations keep the
/// old value until the operator sets the setting.
///
/// @param setting its name in the configuration
/// @param since the first `Generation` that has the new value
public record ChangedDefault<T>(String setting, int since, T oldValue, T newValue) {
  /// The value that applies. Any thread.
  ///
  /// @param configured null if the operator has not set the setting
  public T resolve(@Nullable T configured, Store store) {
    if (configured != null) {
      return configured;
    }
    return isOldIn(store) ? oldValue : newValue;
  }

  /// Whether the installation is older than the new value. Any thread.
  public boolean isOldIn(Store store) {
    return store.generation() < since;
  }
}
