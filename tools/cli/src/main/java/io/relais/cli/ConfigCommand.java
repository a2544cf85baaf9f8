package io.relais.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.relais.cli.mosquitto.Imported;
import io.relais.cli.mosquitto.MosquittoImport;
import io.relais.cli.text.FileArguments;
import io.relais.node.FileCheck;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationLoader.Sources;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.node.loader.Loaded;
import io.relais.node.loader.Reference;
import io.relais.node.loader.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `relais config`: checks, shows and explains the configuration without starting a node.
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = "Checks, shows and explains the configuration.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = HelpCommand.class)
final class ConfigCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "Add a command: check, show, reference or import");
  }

  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description =
          "Checks the configuration and the files it refers to. Prints OK or every error (exit code 2).")
  void check(
      @Mixin ConfigurationOptions options,
      @Option(
              names = "--without-files",
              description =
                  "Check only the settings, for example in CI, where certificates and password files are"
                      + " missing.")
          boolean withoutFiles) {
    PrintWriter out = spec.commandLine().getOut();
    List<String> warnings =
        withoutFiles
            ? ConfigurationLoader.loadWithoutFiles(options.sources()).warnings()
            : FileCheck.of(options.load());
    warnings.forEach(warning -> out.println("warning: " + warning));
    out.println(
        options.isEmpty()
            ? "OK. This checked the defaults; use -c FILE to check a file"
            : withoutFiles ? "OK. Referenced files were not checked" : "OK");
    out.flush();
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Prints every setting with its value, and where the value comes from.")
  void show(@Mixin ConfigurationOptions options) {
    Loaded loaded = options.load();
    PrintWriter out = spec.commandLine().getOut();
    int keyWidth =
        loaded.settings().stream().mapToInt(setting -> setting.key().length()).max().orElse(0);
    int valueWidth =
        loaded.settings().stream().mapToInt(setting -> setting.value().length()).max().orElse(0);
    String line = "%-" + keyWidth + "s = %-" + Math.min(valueWidth, 40) + "s  # %s%n";
    for (Setting setting : loaded.settings()) {
      out.printf(line, setting.key(), setting.value(), setting.origin());
    }
    out.println();
    out.printf(line, "JVM heap", mebibytes("MaxHeapSize"), jvmOrigin("-Xmx"));
    out.printf(
        line,
        "JVM direct memory",
        mebibytes("MaxDirectMemorySize"),
        jvmOrigin("-XX:MaxDirectMemorySize"));
    loaded.warnings().forEach(warning -> out.println("warning: " + warning));
    out.flush();
  }

  @Command(
      name = "reference",
      mixinStandardHelpOptions = true,
      description = "Prints every setting with its type, default and description as Markdown.")
  void reference() {
    PrintWriter out = spec.commandLine().getOut();
    out.print(Reference.markdown());
    out.flush();
  }

  @Command(
      name = "import",
      mixinStandardHelpOptions = true,
      description = {
        "Converts a mosquitto.conf to a Relais configuration.",
        "Unsupported settings are listed with their line numbers, and as comments at the top of the result.",
        "Exit code 1: a line is not understood, or a listener, bridge or user is left out. Exit code 2:"
            + " a node would not start with the generated file."
      })
  int takeOver(
      @Parameters(paramLabel = "mosquitto.conf", description = "The file to convert.") Path file,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              description =
                  "Write the result to this new file, and passwords to private files beside it. Default: print it.")
          @Nullable Path output)
      throws IOException {
    if (Files.isDirectory(file)) {
      throw new CommandFailedException(
          file + " is a directory; name the file in it, like " + file.resolve("mosquitto.conf"));
    }
    Path target = output == null || FileArguments.isStream(output) ? null : output;
    if (target != null && Files.exists(target)) {
      throw new CommandFailedException(output + " already exists; remove it, or name another file");
    }
    Imported imported = MosquittoImport.of(file, target);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    int code = 0;
    if (output == null) {
      out.print(imported.yaml());
      imported.leftOut().forEach(err::println);
    } else if (target == null) {
      FileArguments.write(output, to -> to.write(imported.yaml().getBytes(UTF_8)));
      imported.leftOut().forEach(err::println);
    } else {
      imported.write(output);
      imported.notes().forEach(err::println);
      code = checkWritten(output, out, err);
    }
    out.flush();
    FileArguments.requirePrinted();
    if (!imported.leftOut().isEmpty()) {
      err.println(
          "relais: the result would not serve all clients of mosquitto; see LEFT OUT at its top");
      code = Failures.FAILED;
    }
    err.flush();
    return code;
  }

  private static int checkWritten(Path output, PrintWriter out, PrintWriter err) {
    try {
      Sources written = new Sources(output, Map.of(), List.of(), List.of());
      FileCheck.of(ConfigurationLoader.load(written)).forEach(err::println);
      out.println("Wrote " + output);
      return 0;
    } catch (InvalidConfiguration e) {
      e.problems().forEach(err::println);
      out.println("Wrote " + output + ". Fix the mistakes above before you use it.");
      return Failures.WRONG_CONFIGURATION;
    }
  }

  private static String mebibytes(String option) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    long bytes = Long.parseLong(jvm.getVMOption(option).getValue());
    // HotSpot reports 0 if the direct memory limit defaults to the heap size.
    return bytes == 0 ? "same as the heap" : (bytes >> 20) + "MiB";
  }

  private static String jvmOrigin(String option) {
    String given = System.getenv().getOrDefault("RELAIS_JVM_OPTIONS", "");
    return given.contains(option)
        ? "environment RELAIS_JVM_OPTIONS"
        : "launcher default; to change it, set RELAIS_JVM_OPTIONS=" + option + "...";
  }
}
