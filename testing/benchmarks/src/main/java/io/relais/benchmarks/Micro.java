package io.relais.benchmarks;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/// `testing/benchmarks/micro`: measures individual steps of the message path with JMH. The JVMs
/// have the same options as a node, except that the heap is large enough for a million
/// subscriptions.
///
/// Owner: the main thread.
final class Micro {
  private static final List<String> JVM =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-XX:+UseCompactObjectHeaders",
          "-XX:+UseSerialGC",
          "-Xms2g",
          "-Xmx2g",
          // suppresses SLF4J's warning that there is no logging backend
          "-Dslf4j.internal.verbosity=ERROR");

  private static final String USAGE =
      """
      testing/benchmarks/micro [OPTION]... [NAME]...
      Measures single steps of the message path, in one thread: time and garbage of one operation.

        NAME      what a name of a measurement has in it, like codec, TopicTree.match (default: all)
        --quick   one JVM and short runs, for a first look
        --save    also writes the output to testing/benchmarks/results/micro.txt
        --help    this text

      Ends with 0; 1 if a measurement failed; 2 if the command line is wrong.
      """;

  /// The command-line options.
  record Asked(List<String> names, boolean quick) {
    Asked {
      names = List.copyOf(names);
    }

    static Asked parse(List<String> words) {
      var line = new CommandLine(words);
      boolean quick = line.flag("--quick");
      return new Asked(line.operands(Integer.MAX_VALUE), quick);
    }

    /// Returns the patterns with which JMH selects benchmarks by class and method name.
    List<String> patterns() {
      return names.isEmpty()
          ? List.of("io\\.relais\\.")
          : names.stream().map(Asked::pattern).toList();
    }

    private static String pattern(String name) {
      int dot = name.indexOf('.');
      return "(?i)"
          + (dot < 0 ? name : name.substring(0, dot) + "(Benchmark)?\\." + name.substring(dot + 1));
    }
  }

  private Micro() {}

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/micro",
        USAGE,
        args,
        (root, options, children) -> {
          Asked arguments = Asked.parse(options);
          try {
            measure(new Bench(root, children), arguments);
          } catch (NoBenchmarksException none) {
            throw new UsageException(
                "no measurement has such a name; there are Codec, TopicTree, Output, Sessions");
          } catch (RunnerException failed) {
            throw new IOException(failed.getMessage(), failed);
          }
          return 0;
        });
  }

  private static void measure(Bench bench, Asked arguments)
      throws IOException, InterruptedException, RunnerException {
    Machine machine = Machine.here(bench.root(), bench.children());
    int forks = arguments.quick() ? 1 : 3;
    int rounds = arguments.quick() ? 3 : 5;
    TimeValue round = arguments.quick() ? TimeValue.milliseconds(300) : TimeValue.seconds(1);
    ChainedOptionsBuilder chosen =
        new OptionsBuilder()
            .mode(Mode.AverageTime)
            .timeUnit(TimeUnit.NANOSECONDS)
            .forks(forks)
            .threads(1)
            .warmupIterations(rounds)
            .warmupTime(round)
            .measurementIterations(rounds)
            .measurementTime(round)
            .jvmArgs(JVM.toArray(String[]::new))
            .addProfiler(GCProfiler.class)
            .shouldFailOnError(true)
            .verbosity(VerboseMode.SILENT);
    arguments.patterns().forEach(chosen::include);
    System.err.println("testing/benchmarks/micro: measuring; nothing is printed until all is done");
    Collection<RunResult> results = new Runner(chosen.build()).run();

    String text =
        "%s%n%s%d JVMs, in each %d runs of %s after as many to warm up; one thread; +- half the interval in which the mean lies with 99.9%%%n"
            .formatted(table(results).text(), machine.text(), forks, rounds, round);
    System.out.print(text);
  }

  private static Table table(Collection<RunResult> results) {
    List<List<String>> rows =
        results.stream()
            .sorted(
                Comparator.comparing((RunResult result) -> name(result.getParams()))
                    .thenComparing(result -> result.getParams().id()))
            .map(Micro::row)
            .toList();
    return new Table(List.of("operation", "with", "ns", "+-", "bytes of garbage"), rows, 2, 0);
  }

  private static List<String> row(RunResult result) {
    BenchmarkParams params = result.getParams();
    List<String> with = params.getParamsKeys().stream().map(key -> params.getParam(key)).toList();
    Result<?> time = result.getPrimaryResult();
    Result<?> garbage = result.getSecondaryResults().get("gc.alloc.rate.norm");
    return List.of(
        name(params),
        String.join(", ", with),
        Table.figure(time.getScore()),
        Double.isNaN(time.getScoreError()) ? "-" : Table.figure(time.getScoreError()),
        garbage == null ? "-" : Table.figure(garbage.getScore()));
  }

  /// Returns a benchmark's short name, such as `Codec.encodeAck`.
  private static String name(BenchmarkParams params) {
    String[] parts = params.getBenchmark().split("\\.", -1);
    return parts[parts.length - 2].replace("Benchmark", "") + "." + parts[parts.length - 1];
  }
}
