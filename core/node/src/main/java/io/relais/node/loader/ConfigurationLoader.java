package io.relais.node.loader;

import io.relais.broker.settings.TopicOptions;
import io.relais.formats.SavedText;
import io.relais.node.config.Configuration;
import io.relais.node.config.JwtConfiguration;
import io.relais.node.config.TenantConfiguration;
import io.relais.node.extension.Plugins;
import io.relais.rules.rule.TelemetryRuleConfiguration;
import io.relais.spi.InvalidSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Assembles a configuration from its sources. In ascending order of precedence, these are the
/// defaults, the values set through the API, the file, the environment, and `--listen` and `--set`.
public final class ConfigurationLoader {
  private static final long FILE_BYTES_MAX = 1 << 20;

  /// The defaults of `--lan`. All other sources, including the API, override them.
  private static final Map<String, String> LAN =
      Map.of(
          "listeners.0.bind", "0.0.0.0:1883",
          "listeners.0.allow-local-anonymous", "true",
          "listeners.1.bind", "0.0.0.0:8083",
          "listeners.1.allow-local-anonymous", "true",
          "admin.bind", "0.0.0.0:18083");

  private static final Map<String, String> EMBEDDED =
      Map.of("admin.bind", "127.0.0.1:0", "threads.loops", "1", "log.refusals", "false");

  private ConfigurationLoader() {}

  /// The sources to read. `listen` and `set` hold the values of the `relais start` options with
  /// these names.
  ///
  /// @param lan whether to use the defaults for a home network
  /// @param yaml YAML text to use instead of the file, or null
  /// @param isEmbedded whether to use the defaults for a broker that is embedded in another program
  public record Sources(
      @Nullable Path file,
      Map<String, String> environment,
      List<String> listen,
      List<String> set,
      boolean lan,
      @Nullable String yaml,
      boolean isEmbedded) {
    public Sources {
      environment = Map.copyOf(environment);
      listen = List.copyOf(listen);
      set = List.copyOf(set);
    }

    public Sources(
        @Nullable Path file,
        Map<String, String> environment,
        List<String> listen,
        List<String> set) {
      this(file, environment, listen, set, false);
    }

    public Sources(
        @Nullable Path file,
        Map<String, String> environment,
        List<String> listen,
        List<String> set,
        boolean lan) {
      this(file, environment, listen, set, lan, null, false);
    }

    public static Sources none() {
      return new Sources(null, Map.of(), List.of(), List.of());
    }
  }

  /// Reads all sources.
  ///
  /// @throws InvalidConfiguration with all problems found
  public static Loaded load(Sources sources) {
    return load(sources, Stored.NONE);
  }

  /// Reads all sources, and adds the values set through the API. The file takes precedence over
  /// those values.
  ///
  /// @throws InvalidConfiguration with all problems found
  public static Loaded load(Sources sources, Stored stored) {
    return load(sources, stored, written -> schema(sources, written, Plugins.onClassPath()));
  }

  /// Reads all sources. The available settings include those of `plugins`, and those of the plugins
  /// in the folder that the configuration names in its `plugins` setting.
  ///
  /// @throws InvalidConfiguration with all problems found
  public static Loaded load(Sources sources, Plugins plugins) {
    return load(sources, Stored.NONE, written -> schema(sources, written, plugins));
  }

  /// Loads the configuration from all its sources, without checking the files that settings refer
  /// to.
  public static Loaded loadWithoutFiles(Sources sources) {
    return load(
        sources,
        null,
        Stored.NONE,
        RecordedTenants.NONE,
        false,
        written -> {
          Value.Text folder = pluginFolder(sources, written);
          return folder != null && new File(folder.text()).exists()
              ? schema(sources, written, Plugins.onClassPath())
              : new ConfigurationSchema(Plugins.onClassPath());
        });
  }

  /// Builds the schema. The `plugins` setting determines which other settings exist, so it is read
  /// first.
  private static ConfigurationSchema schema(Sources sources, Value.Table written, Plugins given) {
    Value.Text folder = pluginFolder(sources, written);
    try {
      return new ConfigurationSchema(
          folder == null ? given : given.withFolder(Path.of(folder.text())));
    } catch (IOException | IllegalArgumentException e) {
      throw new InvalidConfiguration(
          List.of(
              new Problem(
                  folder == null ? new Origin.Standard() : folder.origin(),
                  "plugins cannot be loaded: " + e.getMessage())));
    }
  }

  private static Value.@Nullable Text pluginFolder(Sources sources, Value.Table written) {
    for (String assignment : sources.set().reversed()) {
      String[] parts = assignment.split("=", 2);
      if (parts.length == 2 && parts[0].strip().equals("plugins")) {
        return new Value.Text(parts[1], new Origin.Option("--set plugins"));
      }
    }
    String variable = sources.environment().get("RELAIS_PLUGINS");
    if (variable != null) {
      return new Value.Text(variable, new Origin.Environment("RELAIS_PLUGINS"));
    }
    Value.Named inFile = written.entries().get("plugins");
    return inFile != null && inFile.value() instanceof Value.Text text ? text : null;
  }

  private static Value.Table written(Sources sources, List<Problem> problems) {
    if (sources.file() != null) {
      return read(sources.file(), problems);
    }
    return sources.yaml() == null
        ? Value.Table.empty(new Origin.Standard())
        : YamlReader.read("YAML", sources.yaml(), problems);
  }

  static Loaded load(
      Sources sources, Stored stored, Function<Value.Table, ConfigurationSchema> schemaFor) {
    return load(sources, null, stored, RecordedTenants.NONE, true, schemaFor);
  }

  /// @param known the file contents from an earlier load, or null to read the files now. Each file
  ///   is read only once, because it may be a pipe
  static Loaded load(
      Sources sources,
      @Nullable SourceFiles known,
      Stored stored,
      RecordedTenants recorded,
      boolean needsFiles,
      Function<Value.Table, ConfigurationSchema> schemaFor) {
    List<Problem> problems = new ArrayList<>();
    SourceFiles files = known == null ? new SourceFiles(written(sources, problems)) : known;
    Value.Table written = files.yaml();
    ConfigurationSchema schema = schemaFor.apply(written);
    List<String> warnings = new ArrayList<>();
    Value.Table table = defaultListeners(sources.isEmbedded());
    Overlay overlay = new Overlay(schema, table, files, problems);
    if (sources.lan()) {
      LAN.forEach(overlay::setDefault);
    }
    if (sources.isEmbedded()) {
      EMBEDDED.forEach(overlay::setDefault);
    }
    overlay.stored(stored, warnings);
    overlay.merge(written);
    overlay.storedEntries(stored, Overlay::isTenant, warnings);
    overlay.environment(sources.environment(), warnings);
    if (!sources.listen().isEmpty()) {
      overlay.listen(sources.listen());
    }
    sources.set().forEach(overlay::set);
    overlay.storedEntries(stored, key -> !Overlay.isTenant(key), warnings);
    if (sources.isEmbedded()
        && Stream.of("store", "data", "cluster").noneMatch(table.entries()::containsKey)) {
      overlay.setDefault("store", "memory");
    }

    DiskDefaults.addTo(overlay);
    MemoryDefaults.limitStoreInMemory(overlay, schema);
    MemoryDefaults.addTo(overlay, Runtime.getRuntime().maxMemory());
    List<Setting> settings = new ArrayList<>();
    var binder = new Binder(schema.root, problems, needsFiles);
    Object configuration = binder.bind(table, settings);
    // An isolated copy is a test node that was restored from a backup with `--isolated`. While it
    // runs, it stays isolated, even if the `isolated` file has been deleted from its data directory
    // for the next start.
    boolean isCopy =
        recorded.hasMembers()
            || configuration instanceof Configuration bound && bound.usesIsolatedCopy();
    if (problems.isEmpty() && configuration instanceof Configuration bound) {
      List<String> undecided = defaultTenantsOnlyKeys(settings);
      boolean isRestrictedCopy =
          isCopy && ListenerReferences.mayLackListenersOfTenants(bound, recorded, settings);
      if (!undecided.isEmpty()
          && (isRestrictedCopy || TenantConfiguration.assignByLogin(bound.tenants()))) {
        undecided.forEach(key -> overlay.setDefault(key, "true"));
        settings.clear();
        configuration = new Binder(schema.root, problems, needsFiles).bind(table, settings);
        if (isRestrictedCopy) {
          warnings.add(
              "This isolated copy may lack listeners of the original node, so it refuses clients without a tenant by default. To let them see all tenants, set to false: "
                  + String.join(", ", undecided));
        }
      }
    }
    if (configuration instanceof Configuration bound) {
      for (InvalidSettings.Violation unknown : ListenerReferences.unknownIn(bound)) {
        String message = unknown.key() + " " + unknown.message();
        if (isCopy) {
          warnings.add(
              message + ". An isolated copy starts anyway, and restricts its own listeners");
        } else {
          problems.add(new Problem(binder.origin(unknown.key(), table), message));
        }
      }
    }
    if (configuration == null || !problems.isEmpty()) {
      problems.sort(Comparator.comparing(Problem::origin, ConfigurationLoader::compare));
      throw new InvalidConfiguration(problems);
    }
    Configuration whole = (Configuration) configuration;
    whole.authorization().warning().ifPresent(warnings::add);
    whole.warning().ifPresent(warnings::add);
    warnings.addAll(TopicOptions.warnings(whole.mqtt().topicOptions()));
    for (var bridge : whole.bridges().entrySet()) {
      for (String warning : bridge.getValue().warnings(whole.mqtt().topicOptions())) {
        warnings.add("bridges." + bridge.getKey() + " " + warning);
      }
    }
    TenantConfiguration.warning(whole.tenants(), whole.listeners()).ifPresent(warnings::add);
    // Before the stored settings are merged, a missing audience is no warning: either they supply
    // the audience, or the start fails. A check without files has only this warning.
    if (!stored.equals(Stored.NONE) || !needsFiles) {
      Optional.ofNullable(whole.authentication().jwt())
          .flatMap(JwtConfiguration::warning)
          .ifPresent(warnings::add);
    }
    return new Loaded(whole, settings, warnings, sources, schema, files);
  }

  /// Returns the keys of the listeners' `tenants-only` settings that no source has set.
  private static List<String> defaultTenantsOnlyKeys(List<Setting> settings) {
    return settings.stream()
        .filter(setting -> setting.origin() instanceof Origin.Standard)
        .map(Setting::key)
        .filter(key -> key.startsWith("listeners.") && key.endsWith(".tenants-only"))
        .toList();
  }

  /// Parses one data rule that was sent to the API. Does not check that the rule's sinks exist.
  ///
  /// @throws InvalidConfiguration with all problems found
  public static TelemetryRuleConfiguration rule(String name, JsonNode json) {
    Schema.Section schema = new SchemaReader(Plugins.NONE).read(TelemetryRuleConfiguration.class);
    Origin origin = new Origin.Api(0, "telemetry.rules." + name);
    List<Problem> problems = new ArrayList<>();
    var given = new Value.Named(origin, Overlay.value(json, origin));
    Object rule =
        new Binder(schema, problems)
            .bindNamed(schema, "telemetry.rules", name, given, new ArrayList<>());
    if (rule == null || !problems.isEmpty()) {
      throw new InvalidConfiguration(problems);
    }
    return (TelemetryRuleConfiguration) rule;
  }

  private static Value.Table read(Path file, List<Problem> problems) {
    Origin origin = new Origin.Option(file.toString());
    if (file.toString().isEmpty()) {
      problems.add(
          new Problem(
              new Origin.Option("--config"),
              "the file name is empty; specify a file such as relais.yaml"));
      return Value.Table.empty(origin);
    }
    try {
      if (Files.isDirectory(file)) {
        problems.add(
            new Problem(
                origin, "is a directory; specify a file, like " + file.resolve("relais.yaml")));
      } else if (Files.size(file) > FILE_BYTES_MAX) {
        problems.add(
            new Problem(
                origin, "is larger than 1 MiB, so it is probably not a configuration file"));
      } else {
        return YamlReader.read(
            file.toString(), SavedText.withComments(Files.readAllBytes(file)), problems);
      }
    } catch (NoSuchFileException missing) {
      problems.add(new Problem(origin, "does not exist"));
    } catch (SavedText.UndecodableTextException notText) {
      problems.add(new Problem(origin, String.valueOf(notText.getMessage())));
    } catch (AccessDeniedException denied) {
      problems.add(new Problem(origin, "is not readable by this user"));
    } catch (IOException unreadable) {
      problems.add(new Problem(origin, "cannot be read: " + unreadable));
    }
    return Value.Table.empty(origin);
  }

  private static Value.Table defaultListeners(boolean isEmbedded) {
    Origin standard = new Origin.Standard();
    List<Value> listeners = new ArrayList<>();
    listeners.add(listener(isEmbedded ? "127.0.0.1:0" : "127.0.0.1:1883", "tcp"));
    if (!isEmbedded) {
      listeners.add(listener("127.0.0.1:8083", "websocket"));
    }
    Value.Table table = Value.Table.empty(standard);
    table
        .entries()
        .put("listeners", new Value.Named(standard, new Value.Items(listeners, standard)));
    return table;
  }

  private static Value.Table listener(String bind, String transport) {
    Origin standard = new Origin.Standard();
    Value.Table listener = Value.Table.empty(standard);
    listener.entries().put("bind", new Value.Named(standard, new Value.Text(bind, standard)));
    listener
        .entries()
        .put("transport", new Value.Named(standard, new Value.Text(transport, standard)));
    return listener;
  }

  /// Orders the origins of problems. Problems in the configuration file come first, by line and
  /// column. All other problems keep the order in which they were found.
  private static int compare(Origin origin, Origin other) {
    if (origin instanceof Origin.InFile a && other instanceof Origin.InFile b) {
      int byLine = Integer.compare(a.line(), b.line());
      return byLine == 0 ? Integer.compare(a.column(), b.column()) : byLine;
    }
    return Boolean.compare(other instanceof Origin.InFile, origin instanceof Origin.InFile);
  }
}
