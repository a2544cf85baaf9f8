package io.relais.node.loader;

import io.relais.node.extension.Plugins;
import io.relais.runtime.settings.Spelling;
import java.util.Arrays;
import java.util.List;

/// Generates `docs/configuration.md` from the configuration records.
public final class Reference {
  private final ConfigurationSchema keys;

  private Reference(ConfigurationSchema keys) {
    this.keys = keys;
  }

  /// Returns the whole page as Markdown, including the settings of the plugins on the class path.
  public static String markdown() {
    return new Reference(new ConfigurationSchema(Plugins.onClassPath())).page();
  }

  private String page() {
    StringBuilder page = new StringBuilder();
    page.append(
        """
        # Configuration

        This page is generated: `./relais config reference > docs/configuration.md`.

        You can start a node without a configuration: every setting has a default. To change settings, write a YAML file and
        pass it to the node: `relais start -c relais.yaml`. `relais config check` finds errors in the file, and
        `relais config show` prints every value and where it comes from.

        Settings can come from several sources. If more than one source defines a setting, the last source in this list wins:

        1. the defaults below
        2. changes through the dashboard or the API (`relais ctl config set`)
        3. the configuration file
        4. environment variables. Write `RELAIS_` followed by the setting name in upper case, with `_` for `.` and `-`:
           `RELAIS_LIMITS_PAYLOAD_BYTES=2MiB`
        5. `--listen [TRANSPORT://]HOST:PORT[/PATH]`, which replaces the whole list of listeners. Repeatable.
        6. `--set limits.payload-bytes=2MiB`. Repeatable.

        How to write values:

        - Sizes are in bytes, or have a unit: `256KiB`, `1MiB`, `2GiB`.
        - Durations are in seconds, or have a unit: `500ms`, `10s`, `5m`, `2h`, `30d`.
        - Lists of values are YAML lists, or `a, b`.
        - Entries of other lists are addressed by a zero-based index: `--set listeners.0.bind=127.0.0.1:2883`.
        - `NAME` in a setting stands for a name that you choose: 1 to 64 letters, digits, `_` and `-`. The API sets such an entry as a whole.
          If the file, the environment or an option defines the same name, Relais ignores the API's entry. For a tenant, a variable or option overrides only its own setting.
        - In an environment variable, `PLANT_DB` means the file's entry `plant-db` or `plant_db`. If neither exists, the variable
          creates `plant-db`.
        - Relative paths are resolved against the working directory.

        A node does not start if a setting is unknown or a value is invalid. It reports all errors at once.

        The *changes* column shows when a running node applies a change:

        | changes | the new value applies |
        |---|---|
        | `now` | immediately |
        | `connect` | to clients that connect afterwards |
        | `listener` | when the listener restarts, which happens immediately and disconnects its clients |
        | `restart` | when the node restarts |

        The *set by* column shows who can change the setting through the API:

        | set by | who |
        |---|---|
        | `scope` | administrators, and API keys with the `configuration:write` scope |
        | `administrator` | administrators, and API keys with the `administrator` role and no scopes |
        | `file` | nobody: set it in the file, the environment or an option |
        | `own call` | callers of a dedicated API endpoint, which has its own scope |

        By default, the heap and direct memory sizes [depend on the machine](limits.md#memory). To change them, use JVM options:
        `RELAIS_JVM_OPTIONS="-Xmx4g -XX:MaxDirectMemorySize=2g"`.

        ## Keys

        """);
    Schema.Section root = keys.root;
    table(
        root,
        root.entries().stream().filter(entry -> entry.schema() instanceof Schema.One).toList(),
        "",
        page);
    for (Schema.Entry entry : root.entries()) {
      section(entry, entry.name(), page);
    }
    return page.toString();
  }

  private void section(Schema.Entry entry, String name, StringBuilder page) {
    Schema.Section section;
    String prefix;
    switch (entry.schema()) {
      case Schema.Section inner -> {
        section = inner;
        prefix = name;
      }
      case Schema.Many many when many.element() instanceof Schema.Section inner -> {
        section = inner;
        prefix = name + "[]";
      }
      case Schema.Named named -> {
        section = named.element();
        prefix = name + ".NAME";
      }
      case Schema.Many unused -> {
        return;
      }
      case Schema.One unused -> {
        return;
      }
      case Schema.Missing unused -> {
        return;
      }
    }
    page.append("\n## `").append(prefix).append("`\n\n").append(entry.meaning()).append("\n\n");
    if (section.hasVariants()) {
      variants(section, prefix, page);
    } else if (!section.entries().isEmpty()) {
      table(section, section.entries(), prefix + ".", page);
    }
    section.entries().forEach(inner -> section(inner, prefix + "." + inner.name(), page));
  }

  private void variants(Schema.Section any, String prefix, StringBuilder page) {
    List<String> commonKeys =
        Arrays.stream(any.type().getRecordComponents())
            .map(component -> Spelling.kebab(component.getName()))
            .toList();
    table(
        any,
        any.entries().stream().filter(entry -> commonKeys.contains(entry.name())).toList(),
        prefix + ".",
        page);
    any.variants()
        .forEach(
            (type, variant) -> {
              page.append("\nWith `type: ").append(type).append("`:\n\n");
              table(
                  variant,
                  variant.entries().stream()
                      .filter(entry -> !commonKeys.contains(entry.name()))
                      .toList(),
                  prefix + ".",
                  page);
            });
  }

  private void table(
      Schema.Section of, List<Schema.Entry> entries, String prefix, StringBuilder page) {
    page.append(
        "| key | type | default | changes | set by | meaning |\n|---|---|---|---|---|---|\n");
    for (Schema.Entry entry : entries) {
      String type =
          switch (entry.schema()) {
            case Schema.One unused
                when of.hasVariants() && entry.name().equals(Schema.Section.TYPE) ->
                "`" + String.join("`, `", of.variants().keySet()) + "`";
            case Schema.One scalar -> scalar.describe();
            case Schema.Many many when many.element() instanceof Schema.One scalar ->
                "list of " + scalar.describe();
            case Schema.Section unused -> "see below";
            case Schema.Missing unused -> "see below";
            case Schema.Named unused -> "see below";
            case Schema.Many unused -> "see below";
          };
      page.append(
          "| `%s%s` | %s | %s | %s | %s | %s |\n"
              .formatted(
                  prefix,
                  entry.name(),
                  type,
                  standard(entry),
                  effect(entry),
                  setBy(entry, (prefix + entry.name()).replace("[]", ".0")),
                  entry.meaning()));
    }
  }

  private static String effect(Schema.Entry entry) {
    return switch (entry.schema()) {
      case Schema.One unused -> entry.effect().word();
      case Schema.Many many when many.element() instanceof Schema.One -> entry.effect().word();
      case Schema.Section unused -> "";
      case Schema.Missing unused -> "";
      case Schema.Named unused -> "";
      case Schema.Many unused -> "";
    };
  }

  private String setBy(Schema.Entry entry, String key) {
    if (effect(entry).isEmpty()) {
      return "";
    }
    return ConfigurationSchema.dedicatedEndpoint(key) != null
        ? "own call"
        : Spelling.kebab(keys.key(key).orElseThrow().setBy());
  }

  private static String standard(Schema.Entry entry) {
    if (!entry.derived().isEmpty()) {
      return entry.derived();
    }
    if (!entry.defaultValue().isEmpty()) {
      return "`" + entry.defaultValue() + "`";
    }
    return entry.mandatory() ? "required" : "none";
  }
}
