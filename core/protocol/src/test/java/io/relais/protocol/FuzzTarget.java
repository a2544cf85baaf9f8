package io.relais.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// A parser to be fuzzed. Every input must produce a result or the parser's own error, in bounded
/// time and memory.
///
/// A class `NameFuzzTest` that implements this interface is a test that runs the known inputs: its
/// seeds and the files in `src/test/resources/fuzz/name`. Run `testing/system-tests/fuzz name` to
/// search for new findings. Inputs can contain repetitions; see [FuzzInputs].
public interface FuzzTarget {
  /// Returns the inputs from which fuzzing starts: valid inputs of every form, and some that are
  /// very large or deeply nested.
  List<byte[]> seeds() throws Exception;

  /// Parses the input, and returns normally if the parser refuses the input with its own error.
  /// Anything that this method throws is a finding.
  void parse(byte[] input) throws Exception;

  @TestFactory
  default Stream<DynamicTest> known_inputs_give_no_finding() throws Exception {
    return FuzzInputs.known(this).entrySet().stream()
        .map(input -> dynamicTest(input.getKey(), () -> FuzzLimits.replay(this, input.getValue())));
  }

  /// Converts strings to seeds, with one byte per character (ISO 8859-1).
  static List<byte[]> texts(String... strings) {
    return Stream.of(strings).map(text -> text.getBytes(ISO_8859_1)).toList();
  }
}
