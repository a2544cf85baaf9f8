package io.relais.server.config;

import io.relais.node.extension.Plugins;
import io.relais.spi.Violations;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A configuration, what each key is and why, and what looks wrong about it but does no harm.
///
/// @param sources that it was read from, which can be read again
/// @param schema the keys that there are, and the plugins that bring some of them
/// @param files what the files of the sources contained; null if a program has created this record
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
    // The loader has checked what it read, but a program can make its own configuration.
    if (files == null && !configuration.usesIsolatedCopy()) {
      var violations = new Violations();
      ListenerReferences.unknownIn(configuration)
          .forEach(unknown -> violations.add(unknown.key(), unknown.message()));
      violations.throwIfAny();
    }
  }

  /// As in release 1.1.0.
  public Loaded(
      Configuration configuration,
      List<Setting> settings,
      List<String> warnings,
      ConfigurationLoader.Sources sources,
      ConfigurationSchema schema) {
    this(configuration, settings, warnings, sources, schema, null);
  }

  /// With the plugins on the class path.
  public Loaded(
      Configuration configuration,
      List<Setting> settings,
      List<String> warnings,
      ConfigurationLoader.Sources sources) {
    this(
        configuration, settings, warnings, sources, new ConfigurationSchema(Plugins.onClassPath()));
  }

  /// Reads the sources again. The plugins stay.
  ///
  /// @throws InvalidConfiguration with everything that is wrong
  public Loaded again(Stored stored) {
    return ConfigurationLoader.load(sources, stored, unused -> schema);
  }

  /// The same sources with other values from the API. Does not read the configuration file.
  ///
  /// @throws InvalidConfiguration with everything that is wrong
  public Loaded withStored(Stored stored) {
    return withStored(stored, RecordedTenants.NONE);
  }

  /// The same for a node that may be an isolated copy.
  public Loaded withStored(Stored stored, RecordedTenants recorded) {
    return ConfigurationLoader.load(sources, files, stored, recorded, true, unused -> schema);
  }
}
