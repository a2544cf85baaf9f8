package io.relais.formats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void unicode_gives_the_same_text_with_and_without_a_byte_order_mark(Charset charset)
      throws IOException {
    assertThat(SavedText.strict("a: Küche\r\n".getBytes(charset))).isEqualTo("a: Küche\r\n");
    assertThat(SavedText.strict("\uFEFFa: Küche".getBytes(charset))).isEqualTo("a: Küche");
  }

  @Test
  void another_encoding_is_tolerated_only_in_comments() throws IOException {
    byte[] comments = "# Küche\na: 1 # Tür\n".getBytes(ISO_8859_1);

    assertThat(SavedText.withComments(comments)).contains("a: 1");
    assertThatThrownBy(() -> SavedText.strict(comments)).hasMessageContaining("in line 1");
    assertThatThrownBy(() -> SavedText.withComments("# ü\na: ü #".getBytes(ISO_8859_1)))
        .hasMessage("is not UTF-8 text in line 2; save it as UTF-8");
  }

  @Test
  void a_literal_replacement_character_is_valid_text() throws IOException {
    assertThat(SavedText.strict("a\uFFFD".getBytes(UTF_8))).isEqualTo("a\uFFFD");
  }
}
