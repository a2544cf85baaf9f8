package io.relais.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The inputs of a [FuzzTarget].
///
/// In an input, `<<3*ab>>` stands for `ababab`. A fuzzer changes only a few bytes at a time, so
/// without this notation it would never reach deep nesting, size limits or quadratic behaviour.
///
/// Limits: repetitions expand an input to at most [#BYTES_MAX] bytes.
public final class FuzzInputs {
  private static final int BYTES_MAX = 300_000;
  private static final Pattern REPETITION = Pattern.compile("(?s)<<(\\d{1,6})\\*(.{1,200}?)>>");

  private FuzzInputs() {}

  /// Returns the target's seeds and the inputs that failed in earlier fuzzing runs, keyed by name.
  static Map<String, byte[]> known(FuzzTarget target) throws Exception {
    Map<String, byte[]> inputs = new LinkedHashMap<>();
    for (byte[] seed : target.seeds()) {
      inputs.put("seed-" + (inputs.size() + 1), seed);
    }
    inputs.put("empty", new byte[0]);
    for (Path file : findings(target)) {
      inputs.put(file.getFileName().toString(), Files.readAllBytes(file));
    }
    return inputs;
  }

  private static List<Path> findings(FuzzTarget target) throws IOException {
    String name = target.getClass().getSimpleName().replace("FuzzTest", "");
    Path folder = Path.of("src/test/resources/fuzz", name.toLowerCase(Locale.ROOT));
    if (!Files.exists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  static byte[] expanded(byte[] input) {
    String text = new String(input, ISO_8859_1);
    var expanded = new StringBuilder();
    int at = 0;
    for (Matcher found = REPETITION.matcher(text); found.find(); at = found.end()) {
      expanded.append(text, at, found.start());
      int room = Math.max(0, BYTES_MAX - expanded.length() - (text.length() - found.end()));
      String unit = found.group(2);
      expanded.repeat(unit, Math.min(Integer.parseInt(found.group(1)), room / unit.length()));
    }
    return expanded.append(text, at, text.length()).toString().getBytes(ISO_8859_1);
  }

  /// A parser that receives its input in consecutive pieces, as it would from a network.
  @FunctionalInterface
  public interface Incremental {
    /// Parses the pieces in order and returns a description of the result.
    String outcome(List<byte[]> pieces) throws Exception;
  }

  /// Parses the input in one piece, byte by byte, and in pieces of random sizes. Throws an
  /// `AssertionError` if the outcomes differ.
  public static void inPieces(byte[] input, Incremental parser) throws Exception {
    String whole = parser.outcome(input.length == 0 ? List.of() : List.of(input));
    for (int pieceBytesMax : new int[] {1, 16 + input.length / 8}) {
      String outcome = parser.outcome(pieces(input, pieceBytesMax));
      if (!outcome.equals(whole)) {
        throw new AssertionError(
            "At once, the input gives%n%.2000s%nIn pieces of up to %d bytes, it gives%n%.2000s"
                .formatted(whole, pieceBytesMax, outcome));
      }
    }
  }

  private static List<byte[]> pieces(byte[] input, int pieceBytesMax) {
    var random = new Random(Arrays.hashCode(input));
    List<byte[]> pieces = new ArrayList<>();
    for (int at = 0; at < input.length; ) {
      int end = Math.min(input.length, at + 1 + random.nextInt(pieceBytesMax));
      pieces.add(Arrays.copyOfRange(input, at, end));
      at = end;
    }
    return pieces;
  }
}
