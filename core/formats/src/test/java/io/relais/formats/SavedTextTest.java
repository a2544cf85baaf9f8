package io.relais.formats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
  private static String streamed(byte[] bytes, Charset unmarked) throws IOException {
    var text = new StringWriter();
    SavedText.Encoded.of(new ByteArrayInputStream(bytes), unmarked).reader().transferTo(text);
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void a_byte_order_mark_decides_the_encoding(Charset charset) throws IOException {
    byte[] saved = "\uFEFFa: Küche\r\n".getBytes(charset);

    assertThat(
            List.of(
                SavedText.strict(saved),
                SavedText.strict(saved, ISO_8859_1),
                SavedText.lenient(saved),
                streamed(saved, ISO_8859_1)))
        .containsOnly("a: Küche\r\n");
  }

  @ParameterizedTest
  @CsvSource({"windows-1250, 4", "UTF-16LE, 1", "UTF-16BE, 1"})
  void another_encoding_is_read_only_if_it_is_named(Charset charset, int line) throws IOException {
    String text = "a\r\nb\rc\n# Kuchyň";
    byte[] saved = text.getBytes(charset);
    String message = "is not UTF-8 text in line " + line + "; save it as UTF-8";

    assertThatThrownBy(() -> SavedText.strict(saved)).hasMessage(message);
    assertThatThrownBy(() -> streamed(saved, UTF_8)).hasMessage(message);
    assertThat(List.of(SavedText.strict(saved, charset), streamed(saved, charset)))
        .containsOnly(text);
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
  void a_named_encoding_is_strict_too() {
    byte[] unassigned = {'a', '\n', (byte) 0x81};

    assertThatThrownBy(() -> SavedText.strict(unassigned, SavedText.encoding("cp1252")))
        .hasMessageContaining("is not windows-1252 text in line 2");
    assertThatThrownBy(() -> SavedText.encoding("ANSI")).hasMessageContaining("like windows-1252");
  }

  @Test
  void a_literal_replacement_character_is_valid_text() throws IOException {
    assertThat(SavedText.strict("a\uFFFD".getBytes(UTF_8))).isEqualTo("a\uFFFD");
  }
}
