package io.relais.cli.manager;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.manager.adoption.GroupExport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExportFileTest {
  private static final String PASSPHRASE = "correct horse battery";

  /// An export in the first format, which every later release must read.
  private static final String FORMAT_1 =
      """
      relais group export 1
      9ffbde5c3b246e29ef4dddd5d20c3d9c872f098529fe54cfa0ec7b6938dcba43
      $aes-gcm$493925064f319d41$nU0IqbaTYZnqMEMmnkKiIvDhRKEQ9xPfcXlSH3JtrFfK5qRQecvSVu
      4uhM8anAQKtr_KkmB5rhlqTs8BJMkJhGFXAzxriUKApjnwc6VQ32n4A-y-613jMOFKGazxklckJ17c
      """;

  @TempDir private Path folder;

  private ExportFile with(String passphrase) throws IOException {
    var options = new ExportFile();
    options.passphraseFile = Files.writeString(folder.resolve("passphrase"), passphrase + "\r\n");
    return options;
  }

  private GroupExport read(String text, String passphrase) throws IOException {
    return with(passphrase).read(Files.writeString(folder.resolve("read"), text), false);
  }

  @Test
  void an_export_hides_its_contents_and_is_never_overwritten() throws IOException {
    Path file = folder.resolve("lyon.export");
    var export = new GroupExport("lyon", "provider: ssh", Map.of("id", "1234".getBytes(UTF_8)));
    assertThatThrownBy(() -> with("short").newPassphrase(file, false))
        .hasMessageContaining("at least 12");

    ExportFile.write(export, file, with(PASSPHRASE).newPassphrase(file, false));

    assertThat(file).content().doesNotContain("provider");
    assertThat(read(Files.readString(file), PASSPHRASE).toJson()).isEqualTo(export.toJson());
    assertThatThrownBy(() -> with(PASSPHRASE).newPassphrase(file, false))
        .hasMessageContaining("already exists");
  }

  @Test
  void the_first_format_is_read_even_after_an_editor_has_saved_it() throws IOException {
    GroupExport export = read("\uFEFF" + FORMAT_1.replace("\n", "\r\n"), PASSPHRASE);

    assertThat(export.definition()).isEqualTo("provider: ssh");
    assertThat(export.files().get("id")).asString(UTF_8).isEqualTo("1234");
  }

  @Test
  void a_wrong_passphrase_a_truncated_file_and_another_file_are_told_apart() {
    assertThatThrownBy(() -> read(FORMAT_1, "another passphrase"))
        .hasMessageContaining("passphrase is wrong");
    assertThatThrownBy(() -> read(FORMAT_1.substring(0, FORMAT_1.length() - 9), PASSPHRASE))
        .hasMessageContaining("truncated or damaged");
    assertThatThrownBy(() -> read("PK", PASSPHRASE)).hasMessageContaining("is not a file from");
    assertThatThrownBy(() -> read("relais group export 2\n", PASSPHRASE))
        .hasMessageContaining("newer version");
  }
}
