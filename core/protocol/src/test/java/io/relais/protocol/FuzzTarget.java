package io.relais.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// A parser to be fuzzed. For every input, the parser must return a result or report invalid input
/// in its regular way, in bounded time and memory.
///
/// A class `NameFuzzTest` that implements this interface is also a regression test, which runs the
/// seeds and the files in `src/test/resources/fuzz/name`. Run `testing/system-tests/fuzz name` to
/// search for new failing inputs. In an input, `<<3*ab>>` stands for `ababab`; see [FuzzInputs].
public interface FuzzTarget {
  /// Returns the inputs from which fuzzing starts: valid inputs of every form, and some that are
  /// very large or deeply nested.
  List<byte[]> seeds() throws Exception;

  /// Parses the input. If the parser rejects invalid input with its regular exception, this method
  /// must catch that exception, because anything that it throws is reported as a bug.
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
