package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Difference;
import io.relais.api.Json;
import io.relais.api.Problem.FieldError;
import io.relais.cli.text.FileArguments;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/// `relais ctl apply` and `export`.
final class DeclarationCommands {
  private static final String PATH = "/api/v1/declaration";

  private DeclarationCommands() {}

  @Command(
      name = "apply",
      mixinStandardHelpOptions = true,
      description =
          "Shows how the node or cluster differs from a folder of YAML files, and applies all changes or"
              + " none. An entry that is missing from the files is removed only if an earlier 'apply' declared it.")
  static final class Apply implements Callable<Integer> {
    private static final int DIFFERS = 3;

    @Mixin ApiOptions options = new ApiOptions();

    @Mixin AllowOrphans orphans = new AllowOrphans();

    @Parameters(
        paramLabel = "PATH",
        description = "A folder, or a single file with all declarations.")
    Path path = Path.of(".");

    @Option(names = "--dry-run", description = "Only show the difference.")
    boolean dryRun;

    @Option(
        names = "--check",
        description = "Like --dry-run, with exit code 3 if there is a difference.")
    boolean check;

    @Option(
        names = {"-y", "--yes"},
        description = "Skip the confirmation prompt, which appears only in a terminal.")
    boolean yes;

    private boolean differs;

    @Override
    public Integer call() throws IOException {
      var files = new DeclarationFiles(path, System.getenv());
      options.waitAtMost(Duration.ofMinutes(5));
      options.run(api -> apply(api, files));
      return check && differs ? DIFFERS : 0;
    }

    private void apply(ApiClient api, DeclarationFiles files) throws IOException {
      Difference difference = send(api, files, Map.of("dryRun", true));
      differs = !difference.changes().isEmpty();
      show(difference);
      if (dryRun || check) {
        return;
      }
      Console terminal = ApiOptions.terminal().orElse(null);
      if (differs
          && !yes
          && terminal != null
          && !String.valueOf(terminal.readLine("Apply this? [y/N] ")).matches("(?i)y(es)?")) {
        throw new IOException("nothing was changed");
      }
      send(api, files, Map.of("fingerprint", difference.fingerprint()));
      if (differs) {
        options.printText("Applied.");
        RetentionWarnings.print(options, api);
      }
    }

    private Difference send(ApiClient api, DeclarationFiles files, Map<String, ?> query)
        throws IOException {
      try {
        return api.call(
            "PUT",
            ApiClient.path(PATH, orphans.addTo(query)),
            files.declaration(),
            Difference.class);
      } catch (ApiFailure e) {
        List<FieldError> errors = e.problem() == null ? null : e.problem().errors();
        if (errors == null || errors.isEmpty()) {
          throw e;
        }
        errors.forEach(error -> options.warn(files.placeOf(error.field()) + " " + error.message()));
        throw new IOException("nothing was changed", e);
      }
    }

    private void show(Difference difference) {
      for (Difference.Change change : difference.changes()) {
        options.printText(
            String.join(" ", change.action(), change.section(), change.name()).strip());
        change.details().forEach(line -> options.printText("    " + line));
      }
      difference.warnings().forEach(warning -> options.printText("Warning: " + warning));
      if (difference.adopted() > 0) {
        options.printText(
            "Existing entries that these files manage once applied: " + difference.adopted());
      }
      if (!difference.restart().isEmpty()) {
        options.printText("Needs a restart: " + String.join(", ", difference.restart()));
      }
      options.printResult(
          Json.MAPPER.valueToTree(difference),
          differs ? "Changes: " + difference.changes().size() : "No difference.");
    }
  }

  @Command(
      name = "export",
      mixinStandardHelpOptions = true,
      description =
          "Exports everything 'apply' can manage as YAML files, including password hashes, API key"
              + " hashes and full URLs.")
  static final class Export implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Parameters(
        paramLabel = "DIR",
        description = "A folder without YAML files, or - for standard output.")
    Path folder = Path.of(".");

    @Override
    public Integer call() throws IOException {
      if (Files.isDirectory(folder)) {
        try (var files = Files.newDirectoryStream(folder, "[!.]*.{yaml,yml}")) {
          if (files.iterator().hasNext()) {
            throw new IOException(folder + " already contains YAML files; name another folder");
          }
        }
      }
      return options.run(api -> write(api.call("GET", PATH, null, ObjectNode.class)));
    }

    private void write(ObjectNode all) throws IOException {
      // Always write a `users` section, because `apply` rejects files without any section, and a
      // new node may have nothing else to export.
      all.withObjectProperty("users");
      if (FileArguments.isStream(folder)) {
        write(folder, all);
        return;
      }
      Files.createDirectories(folder);
      for (String section : all.propertyNames()) {
        Path file = folder.resolve(section + ".yaml");
        write(file, all.objectNode().set(section, all.get(section)));
        options.printFileSize(file);
      }
    }

    private static void write(Path file, JsonNode content) throws IOException {
      var yaml =
          YAMLMapper.builder()
              .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER, YAMLWriteFeature.SPLIT_LINES)
              .build();
      FileArguments.write(file, out -> out.write(yaml.writeValueAsBytes(content)));
    }
  }
}
