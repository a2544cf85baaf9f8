package io.relais.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class FuzzTargetTest {
  @Test
  void repetitions_are_expanded_up_to_a_limit() {
    assertThat(expanded("a<<3*b\n>>c<<0*d>><<x")).isEqualTo("ab\nb\nb\nc<<x");
    assertThat(expanded("<<999999*a>><<999999*b>>end")).hasSize(300_000).endsWith("end");
  }

  private static String expanded(String input) {
    return new String(FuzzInputs.expanded(input.getBytes(ISO_8859_1)), ISO_8859_1);
  }

  @Test
  void allocating_memory_for_a_declared_length_is_a_finding() {
    var trusting =
        new FuzzTarget() {
          byte[] buffer = {};

          @Override
          public List<byte[]> seeds() {
            return List.of();
          }

          @Override
          public void parse(byte[] input) {
            buffer = new byte[input[0] << 20];
          }
        };

    assertThatThrownBy(() -> FuzzLimits.replay(trusting, new byte[] {40}))
        .hasMessageContaining("bytes of memory");
    assertThat(trusting.buffer).hasSize(40 << 20);
  }

  @Test
  void an_outcome_that_depends_on_how_the_input_is_split_is_a_finding() {
    assertThatThrownBy(() -> FuzzInputs.inPieces(new byte[2], pieces -> "got " + pieces.size()))
        .hasMessageContainingAll("got 1", "got 2");
  }
}
