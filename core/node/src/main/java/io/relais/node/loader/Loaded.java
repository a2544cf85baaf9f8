package io.relais.node.loader;

import io.relais.node.config.Configuration;
import io.relais.spi.Violations;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A loaded configuration, with the value and origin of each setting, and any warnings.
///
/// @param sources the sources that the configuration was read from, which can be read again
/// @param schema the available settings, and the plugins that provide some of them
/// @param files the contents of the source files, or null if a program has created this record
public record Loaded(
    Configuration configuration,
    List<Setting> settings,
    List<String> warnings,
    ConfigurationLoader.Sources sources,
    ConfigurationSchema schema,
    @Nullable SourceFiles files) {
  public Loaded {
    settings = List.copyOf(settings);
    warnings = List.copyOf(warnings);
    // `ConfigurationLoader` has already checked the listener names if `files` is set. Check them
    // here for a configuration that a program has created itself.
    if (files == null && !configuration.usesIsolatedCopy()) {
      var violations = new Violations();
      ListenerReferences.unknownIn(configuration)
          .forEach(unknown -> violations.add(unknown.key(), unknown.message()));
      violations.throwIfAny();
    }
  }

  /// Reads the sources again, without reloading the plugins.
  ///
  /// @throws InvalidConfiguration with all problems found
  public Loaded again(Stored stored) {
    return ConfigurationLoader.load(sources, stored, unused -> schema);
  }

  /// Combines the same sources with different values from the API. Does not read the configuration
  /// file again.
  ///
  /// @throws InvalidConfiguration with all problems found
  public Loaded withStored(Stored stored) {
    return withStored(stored, RecordedTenants.NONE);
  }

  /// Like `withStored(stored)`, but also keeps tenants apart on a test node that was restored from
  /// a backup with `--isolated`. If that node may lack listeners of the original node, its
  /// listeners default to `tenants-only: true`, so they refuse clients without a tenant.
  ///
  /// @param recorded the tenant assignments that are recorded in the backup
  public Loaded withStored(Stored stored, RecordedTenants recorded) {
    return ConfigurationLoader.load(sources, files, stored, recorded, true, unused -> schema);
  }
}
