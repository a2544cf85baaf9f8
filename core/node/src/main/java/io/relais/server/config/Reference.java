package io.relais.server.config;

import io.relais.node.extension.Plugins;
import java.util.Arrays;
import java.util.List;

/// Writes `docs/configuration.md` from the records.
public final class Reference {
  private final ConfigurationSchema keys;

  private Reference(ConfigurationSchema keys) {
    this.keys = keys;
  }

  /// The whole page, as Markdown, with the plugins on the class path.
  public static String markdown() {
    return new Reference(new ConfigurationSchema(Plugins.onClassPath())).page();
  }

  private String page() {
    StringBuilder page = new StringBuilder();
    page.append(
        """
        # Configuration

        This page is generated: `./relais config reference > docs/configuration.md`.

        You can start a node without a configuration: every key has a default. To change some of them, write a YAML file and
        pass it to the node: `relais start -c relais.yaml`. `relais config check` finds mistakes in the file, and
        `relais config show` prints every value and where it comes from.

        You can also set keys in other ways. If several of them set the same key, the last one in this list wins:

        1. the defaults below
        2. changes through the dashboard or the API (`relais ctl config set`)
        3. the configuration file
        4. environment variables. Write `RELAIS_` and the key in capitals, with `_` for `.` and `-`:
           `RELAIS_LIMITS_PAYLOAD_BYTES=2MiB`
        5. `--listen [TRANSPORT://]HOST:PORT[/PATH]`, which replaces the whole list of listeners. Repeatable.
        6. `--set limits.payload-bytes=2MiB`. Repeatable.

        How to write values:

        - Sizes are bytes, or have a unit: `256KiB`, `1MiB`, `2GiB`.
        - Durations are seconds, or have a unit: `500ms`, `10s`, `5m`, `2h`, `30d`.
        - Lists of values are YAML lists, or `a, b`.
        - Entries of other lists have a number that begins at 0: `--set listeners.0.bind=127.0.0.1:2883`.
        - `NAME` in a key is a name that you choose: 1 to 64 letters, digits, `_` and `-`. The API sets such an entry as a whole.
          If the file, the environment or an option defines the same name, Relais ignores the API's entry. For a tenant, a variable or option overrides only its own setting.
        - In an environment variable, `PLANT_DB` means the file's entry `plant-db` or `plant_db`. If there is none, it
          creates `plant-db`.
        - Relative paths begin at the working directory.

        A node does not start if a key is unknown or a value is wrong. It reports all mistakes at once.

        The column *changes* says when a running node applies a change:

        | changes | the new value applies |
        |---|---|
        | `now` | at once |
        | `connect` | to clients that connect afterwards |
        | `listener` | when the listener restarts, which happens at once and disconnects its clients |
        | `restart` | when the node restarts |

        The column *set by* says who can change the key through the API:

        | set by | who |
        |---|---|
        | `scope` | administrators, and API keys with the scope `configuration:write` |
        | `administrator` | administrators, and API keys of administrators without scopes |
        | `file` | nobody: set it in the file, the environment or an option |
        | `own call` | a separate API call changes it, with its own scope |

        You set the size of heap and direct memory with options of the JVM. By default, they [follow the machine](limits.md#memory):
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
    List<String> own =
        Arrays.stream(any.type().getRecordComponents())
            .map(one -> Spelling.kebab(one.getName()))
            .toList();
    table(
        any,
        any.entries().stream().filter(entry -> own.contains(entry.name())).toList(),
        prefix + ".",
        page);
    any.variants()
        .forEach(
            (type, variant) -> {
              page.append("\nWith `type: ").append(type).append("`:\n\n");
              table(
                  variant,
                  variant.entries().stream().filter(entry -> !own.contains(entry.name())).toList(),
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
            case Schema.One one -> one.describe();
            case Schema.Many many when many.element() instanceof Schema.One one ->
                "list of " + one.describe();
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
    return ConfigurationSchema.ownCall(key) != null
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
