package io.relais.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// A parser under the fuzzer: any input must give a result or the parser's own error, in bounded
/// time and memory.
///
/// A class `NameFuzzTest` that implements this is a test, which runs the known inputs: its seeds,
/// and the files in `src/test/resources/fuzz/name`. `testing/system-tests/fuzz name` searches for
/// new ones. Inputs can contain repetitions, see [FuzzInputs].
public interface FuzzTarget {
  /// Where a search begins: valid inputs of every form, and some that are very large or deep.
  List<byte[]> seeds() throws Exception;

  /// Parses the input, and returns normally if the parser refuses it with its own error. Whatever
  /// this throws is a finding.
  void parse(byte[] input) throws Exception;

  @TestFactory
  default Stream<DynamicTest> known_inputs_give_no_finding() throws Exception {
    return FuzzInputs.known(this).entrySet().stream()
        .map(input -> dynamicTest(input.getKey(), () -> FuzzLimits.replay(this, input.getValue())));
  }

  /// Seeds with one byte for each character.
  static List<byte[]> texts(String... strings) {
    return Stream.of(strings).map(text -> text.getBytes(ISO_8859_1)).toList();
  }
}
