package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.ConfigurationPatch;
import io.relais.api.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// The commands that show and change the configuration of a running node.
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Shows and changes the configuration of a running node.",
    subcommands = HelpCommand.class)
final class ConfigurationCommands implements Callable<Integer> {
  private static final String PATH = "/api/v1/configuration";

  @Spec CommandSpec spec = CommandSpec.create();

  /// The `--dry-run` option, which only shows what would change.
  static final class DryRun {
    @Option(names = "--dry-run", description = "Only show errors, or what would change.")
    boolean only;

    Map<String, @Nullable Object> query() {
      Map<String, @Nullable Object> query = new LinkedHashMap<>();
      query.put("dryRun", only ? "true" : null);
      return query;
    }
  }

  @Override
  public Integer call() {
    throw new ParameterException(
        spec.commandLine(), "Add a command: show, set, unset, diff, history, revert or reload");
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Lists every setting with its value, and where the value comes from.")
  int show(
      @Mixin ApiOptions apiOptions,
      @Option(names = "--changed", description = "Only settings that differ from the default.")
          boolean changed,
      @Parameters(
              arity = "0..1",
              paramLabel = "PREFIX",
              description = "Only settings whose names begin with this prefix.")
          @Nullable String prefix)
      throws IOException {
    return apiOptions.run(
        api -> {
          ArrayNode keys = Json.MAPPER.createArrayNode();
          for (JsonNode key : Lists.all(api, PATH, Map.of())) {
            boolean matchesPrefix =
                prefix == null || key.get("key").stringValue().startsWith(prefix);
            if (matchesPrefix && !(changed && key.get("origin").stringValue().equals("default"))) {
              keys.add(key);
            }
          }
          apiOptions.print(keys, "key", "value", "pending", "effect", "origin", "where");
        });
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Changes one or more settings and stores the change. If any value is invalid, nothing changes.",
        "You cannot change settings that are defined in the configuration file."
      })
  int set(
      @Mixin ApiOptions apiOptions,
      @Mixin DryRun dryRun,
      @Mixin AllowOrphans orphans,
      @Parameters(
              arity = "1..*",
              paramLabel = "KEY=VALUE",
              description =
                  "For example limits.queue-messages=5000. A value that begins with [ or { must be"
                      + " JSON: listeners=[{...}].")
          List<String> assignments)
      throws IOException {
    Map<String, JsonNode> changes = new LinkedHashMap<>();
    for (String assignment : assignments) {
      int equals = assignment.indexOf('=');
      if (equals < 1) {
        throw apiOptions.usageError(
            "'" + assignment + "' is not of the form KEY=VALUE, like limits.queue-messages=5000");
      }
      changes.put(
          assignment.substring(0, equals), value(apiOptions, assignment.substring(equals + 1)));
    }
    return change(apiOptions, dryRun, orphans, changes);
  }

  private static JsonNode value(ApiOptions apiOptions, String text) {
    if (!text.startsWith("[") && !text.startsWith("{")) {
      return new StringNode(text);
    }
    try {
      return Json.MAPPER.readTree(text);
    } catch (JacksonException e) {
      throw apiOptions.usageError("'" + text + "' is not valid JSON: " + e.getOriginalMessage());
    }
  }

  @Command(
      name = "unset",
      mixinStandardHelpOptions = true,
      description = "Resets settings to their defaults.")
  int unset(
      @Mixin ApiOptions apiOptions,
      @Mixin DryRun dryRun,
      @Mixin AllowOrphans orphans,
      @Parameters(
              arity = "1..*",
              paramLabel = "KEY",
              description = "For example limits.queue-messages.")
          List<String> keys)
      throws IOException {
    Map<String, JsonNode> changes = new LinkedHashMap<>();
    keys.forEach(key -> changes.put(key, NullNode.getInstance()));
    return change(apiOptions, dryRun, orphans, changes);
  }

  static int change(
      ApiOptions apiOptions, DryRun dryRun, AllowOrphans orphans, Map<String, JsonNode> changes)
      throws IOException {
    return apiOptions.run(
        api ->
            print(
                apiOptions,
                api,
                dryRun.only,
                api.call(
                    "PATCH",
                    ApiClient.path(PATH, orphans.addTo(dryRun.query())),
                    new ConfigurationPatch(changes),
                    JsonNode.class)));
  }

  private static void print(ApiOptions apiOptions, ApiClient api, boolean dryRun, JsonNode result) {
    printChanges(apiOptions, dryRun, result);
    result.path("warnings").forEach(warning -> apiOptions.warn(warning.asString()));
    if (!dryRun
        && result
            .get("changes")
            .valueStream()
            .anyMatch(change -> change.get("key").asString().startsWith("telemetry"))) {
      RetentionWarnings.print(apiOptions, api);
    }
  }

  private static void printChanges(ApiOptions apiOptions, boolean dryRun, JsonNode result) {
    if (apiOptions.json) {
      apiOptions.print(result);
      return;
    }
    if (result.get("changes").isEmpty()) {
      apiOptions.printText("There is nothing to change.");
      return;
    }
    apiOptions.print(result.get("changes"), "key", "before", "after", "effect");
    if (!result.get("restart").isEmpty()) {
      apiOptions.printText("Changes marked 'restart' apply when the node restarts.");
    }
    if (!result.get("revision").isNull()) {
      apiOptions.printText("This is revision " + result.get("revision").asString() + ".");
    } else if (dryRun) {
      apiOptions.printText("Nothing was changed.");
    }
  }

  @Command(
      name = "diff",
      mixinStandardHelpOptions = true,
      description = "Shows what would change if the node reloaded its configuration file.")
  int diff(@Mixin ApiOptions apiOptions, @Mixin AllowOrphans orphans) throws IOException {
    return apiOptions.run(
        api ->
            print(
                apiOptions,
                api,
                true,
                api.call(
                    "POST",
                    ApiClient.path(PATH + "/reload", orphans.addTo(Map.of("dryRun", true))),
                    null,
                    JsonNode.class)));
  }

  @Command(
      name = "reload",
      mixinStandardHelpOptions = true,
      description = {
        "Reads the configuration file again and applies the changes, like SIGHUP.",
        "If the file contains an error, nothing changes."
      })
  int reload(@Mixin ApiOptions apiOptions, @Mixin AllowOrphans orphans) throws IOException {
    return apiOptions.run(
        api ->
            print(
                apiOptions,
                api,
                false,
                api.call(
                    "POST",
                    ApiClient.path(PATH + "/reload", orphans.addTo(Map.of())),
                    null,
                    JsonNode.class)));
  }

  @Command(
      name = "history",
      mixinStandardHelpOptions = true,
      description = "Lists past changes with their authors, or shows one change.")
  int history(
      @Mixin ApiOptions apiOptions,
      @Parameters(arity = "0..1", paramLabel = "REVISION", description = "Revision number.")
          @Nullable Long revision)
      throws IOException {
    return apiOptions.run(
        api -> {
          if (revision == null) {
            ArrayNode all = Lists.all(api, PATH + "/revisions", Map.of());
            if (!apiOptions.json) {
              all.forEach(
                  entry -> ((ObjectNode) entry).put("changes", brief(entry.get("changes"))));
            }
            apiOptions.print(all, "number", "at", "by", "reverted", "changes");
          } else {
            apiOptions.print(
                api.call(
                    "GET",
                    ApiClient.path(PATH + "/revisions/{}", Map.of(), revision.toString()),
                    null));
          }
        });
  }

  private static String brief(JsonNode changes) {
    List<String> all = new ArrayList<>();
    for (JsonNode change : changes) {
      all.add(
          "%s: %s -> %s"
              .formatted(
                  change.get("key").asString(),
                  change.get("before").isNull() ? "-" : change.get("before").asString(),
                  change.get("after").isNull() ? "-" : change.get("after").asString()));
    }
    return String.join("; ", all);
  }

  @Command(
      name = "revert",
      mixinStandardHelpOptions = true,
      description =
          "Restores the configuration of an earlier revision. Revision 0 resets all changes.")
  int revert(
      @Mixin ApiOptions apiOptions,
      @Mixin DryRun dryRun,
      @Mixin AllowOrphans orphans,
      @Parameters(paramLabel = "REVISION", description = "Revision number.") long revision)
      throws IOException {
    return apiOptions.run(
        api ->
            print(
                apiOptions,
                api,
                dryRun.only,
                api.call(
                    "POST",
                    ApiClient.path(
                        PATH + "/revisions/{}/revert",
                        orphans.addTo(dryRun.query()),
                        Long.toString(revision)),
                    null,
                    JsonNode.class)));
  }
}
