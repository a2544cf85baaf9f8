package io.relais.cli.ctl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// The commands for the rules that rewrite topics.
@Command(
    name = "rewrite",
    mixinStandardHelpOptions = true,
    description = "Lists and replaces the rules that rewrite topics.")
final class RewriteCommands implements Callable<Integer> {
  private static final String PATH = "/api/v1/rewrite";

  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.run(
        api ->
            options.print(
                api.call("GET", PATH, null, JsonNode.class),
                "action",
                "sourceTopic",
                "regex",
                "destination"));
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description =
          "Replaces all rules with those in a JSON file. Use the format that --json prints.")
  int set(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "FILE", description = "JSON array of rules.") Path file)
      throws IOException {
    return apiOptions.run(
        api -> {
          JsonNode rules = JsonFile.list(file);
          api.call("PUT", PATH, rules);
          apiOptions.printText(rules.size() + " rules are in force");
        });
  }
}
