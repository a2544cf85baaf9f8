package io.relais.benchmarks;

import java.nio.file.Path;
import java.text.NumberFormat;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Parses the options of a benchmark. The benchmark reads each option that it supports, and then
/// calls [#rejectUnknown] or [#operands]. If an option is repeated, its last value applies. Invalid
/// input causes a [UsageException] that names the option. [Program] handles `--help` and `--save`.
///
/// This class replaces a library because `load/prepare.sh` compiles most benchmarks without Maven.
///
/// Owner: the main thread.
final class CommandLine {
  private final List<String> words;
  private final BitSet consumed = new BitSet();

  CommandLine(List<String> words) {
    this.words = List.copyOf(words);
  }

  /// Lets `reader` read the options that it supports, and returns its result. Any other option
  /// causes a [UsageException].
  static <T> T parse(List<String> words, Function<CommandLine, T> reader) {
    var line = new CommandLine(words);
    T options = reader.apply(line);
    line.rejectUnknown();
    return options;
  }

  boolean flag(String option) {
    int[] positions = positionsOf(option);
    Arrays.stream(positions).forEach(consumed::set);
    return positions.length > 0;
  }

  Optional<String> string(String option) {
    Optional<String> value = Optional.empty();
    for (int position : positionsOf(option)) {
      if (position + 1 == words.size() || words.get(position + 1).startsWith("--")) {
        throw new UsageException(option + " needs a value; --help describes it");
      }
      consumed.set(position, position + 2);
      value = Optional.of(words.get(position + 1));
    }
    return value;
  }

  private int[] positionsOf(String option) {
    return IntStream.range(0, words.size()).filter(i -> words.get(i).equals(option)).toArray();
  }

  Optional<Path> path(String option) {
    return string(option).map(value -> Path.of(value).toAbsolutePath());
  }

  /// Returns the value of an integer option. Scientific notation such as `1e6` is accepted too.
  int integer(String option, int defaultValue, int min, int max) {
    double number = decimal(option, defaultValue, min, max);
    if (number != Math.rint(number)) {
      throw new UsageException("%s needs a whole number, not %s".formatted(option, number));
    }
    return (int) number;
  }

  double decimal(String option, double defaultValue, double min, double max) {
    return string(option).map(value -> number(option, value, min, max)).orElse(defaultValue);
  }

  private static double number(String option, String value, double min, double max) {
    double number;
    try {
      number = Double.parseDouble(value);
    } catch (NumberFormatException notANumber) {
      throw new UsageException("%s needs a number, not '%s'".formatted(option, value));
    }
    if (!(number >= min && number <= max)) {
      NumberFormat plain = NumberFormat.getInstance(Locale.ROOT);
      throw new UsageException(
          "%s must be between %s and %s, not %s"
              .formatted(option, plain.format(min), plain.format(max), value));
    }
    return number;
  }

  /// Splits an option's value at commas, and returns the names in the order in which the user wrote
  /// them.
  List<String> list(String option, List<String> defaults) {
    return string(option).map(value -> split(option, value)).orElse(defaults);
  }

  static List<String> split(String option, String value) {
    List<String> names =
        Arrays.stream(value.split(",", -1))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .toList();
    if (names.isEmpty()) {
      throw new UsageException("%s needs at least one name, not '%s'".formatted(option, value));
    }
    return names;
  }

  /// Splits an option's value at commas, and returns the names in the order of `known`. A name that
  /// is not in `known` is a usage error.
  List<String> someOf(String option, List<String> defaults, List<String> known) {
    return select(option, list(option, defaults), known);
  }

  static List<String> select(String option, List<String> names, List<String> known) {
    requireKnown(option, names, known);
    return known.stream().filter(names::contains).toList();
  }

  static void requireKnown(String option, List<String> names, List<String> known) {
    if (!known.containsAll(names)) {
      throw new UsageException(
          "%s needs some of %s, not '%s'"
              .formatted(option, String.join(",", known), String.join(",", names)));
    }
  }

  /// Calls `lookup` to resolve an option's value. If `lookup` throws a [UsageException], the
  /// option's name is prepended to the message.
  static <T> T resolve(String option, Supplier<T> lookup) {
    try {
      return lookup.get();
    } catch (UsageException invalid) {
      throw new UsageException(option + ": " + invalid.getMessage());
    }
  }

  void rejectUnknown() {
    operands(0);
  }

  /// Returns the arguments that belong to no option, and rejects the options that were not read.
  List<String> operands(int maxCount) {
    List<String> operands =
        IntStream.range(0, words.size())
            .filter(i -> !consumed.get(i))
            .mapToObj(words::get)
            .toList();
    for (int i = 0; i < operands.size(); i++) {
      if (i >= maxCount || operands.get(i).startsWith("-")) {
        throw new UsageException("unknown option '" + operands.get(i) + "'; --help lists them");
      }
    }
    return operands;
  }
}
