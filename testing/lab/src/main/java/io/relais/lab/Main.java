package io.relais.lab;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// The `relais test --chaos` command. It runs as the first process of its PID namespace, so all
/// nodes are killed when it exits.
public final class Main {
  private static final int PASSED = 0;
  private static final int FAILED = 1;
  private static final int UNUSABLE = 2;

  private final Options options;
  private final PrintStream out = System.out;
  private final Path repository = Path.of(System.getProperty("relais.source", "."));

  private Main(Options options) {
    this.options = options;
  }

  public static void main(String[] arguments) {
    System.exit(run(arguments));
  }

  private static int run(String[] arguments) {
    var options = new Options();
    var parser = new CommandLine(options);
    try {
      parser.parseArgs(arguments);
      if (options.wantsHelp) {
        parser.usage(System.out);
        return PASSED;
      }
      options.check();
      var main = new Main(options);
      return options.histories.isEmpty() ? main.experiment() : main.check();
    } catch (CommandLine.ParameterException | IllegalArgumentException e) {
      System.err.println(e.getMessage() + ". See ./relais test --chaos --help");
    } catch (IOException e) {
      System.err.println(e.getClass() == IOException.class ? e.getMessage() : e.toString());
    } catch (InterruptedException | RuntimeException | Error e) {
      System.err.println("The lab itself has failed:");
      e.printStackTrace(System.err);
    }
    return UNUSABLE;
  }

  private int check() throws IOException {
    List<Checker> runs = new ArrayList<>();
    for (Path file : options.histories) {
      var checker = new Checker();
      try (Stream<String> lines = Files.lines(file)) {
        lines.map(Event::parse).forEach(checker::accept);
      }
      runs.add(checker);
    }
    out.print(Report.of(runs));
    return switch (Report.Verdict.of(runs)) {
      case PASSED -> PASSED;
      case FAILED -> FAILED;
      case INCOMPLETE -> UNUSABLE;
    };
  }

  private int experiment() throws IOException, InterruptedException {
    Iterator<Plan> plans = options.plans().iterator();
    Path home = createHome();
    out.printf("Starting %d nodes. Their logs and the history are in %s%n", options.nodes, home);
    List<String> program =
        options.weakening == null
            ? options.program
            : options.weakening.apply(options.program, repository, home.resolve("weakening"));
    var history = new History(home.resolve("history.txt"));
    var lab = new Lab(options, program, home, history, out);
    lab.start();
    var interrupted = new Thread(() -> report(history, home, ""));
    Runtime.getRuntime().addShutdownHook(interrupted);
    Plan failed;
    try {
      failed = play(lab, plans);
    } finally {
      // write no report if the test driver itself throws
      Runtime.getRuntime().removeShutdownHook(interrupted);
    }
    report(history, home, failed == null ? "" : repetition(failed));
    if (!history.query(Checker::violations).isEmpty()) {
      return FAILED; // keep the nodes' data
    }
    lab.clear();
    return PASSED;
  }

  /// Runs the rounds.
  ///
  /// @return the plan of the round that failed, or null if all passed
  private @Nullable Plan play(Lab lab, Iterator<Plan> plans)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    int round = 0;
    while (plans.hasNext() && options.isTimeLeft(Duration.ofNanos(System.nanoTime() - start))) {
      Plan plan = plans.next();
      if (!lab.play(++round, plan)) {
        return plan;
      }
    }
    return null;
  }

  private Path createHome() throws IOException {
    Path home = options.output;
    if (home == null) {
      var now = LocalDateTime.now(ZoneId.systemDefault());
      String name = now.format(DateTimeFormatter.ofPattern("yyyy-MM-dd-HHmmss-")) + options.seed;
      home = repository.resolve("target/lab").resolve(name);
    }
    if (Files.exists(home)) {
      throw new IOException("The folder " + home + " exists. Give --output a new one");
    }
    return Files.createDirectories(home).toRealPath();
  }

  private static String repetition(Plan plan) {
    if (plan.faults().contains(Fault.UPGRADE)) {
      return "To repeat the upgrade, use the same options and: --rounds 1";
    }
    return """
        To repeat the last round, use the same settings and: --rounds 1 --seed %1$d --faults %2$s
        If it shows a bug of Relais, add this line to testing/lab/seeds.txt: %1$d %2$s"""
        .formatted(plan.seed(), plan.names());
  }

  private void report(History history, Path home, String advice) {
    try {
      history.close();
      String report =
          history.query(checker -> Report.of(List.of(checker)))
              + (advice.isEmpty() ? "" : "\n" + advice + "\n");
      out.println();
      out.print(report);
      out.println("This report is in " + Files.writeString(home.resolve("report.md"), report));
    } catch (IOException e) {
      System.err.println("The results cannot be written: " + e);
    }
  }
}
