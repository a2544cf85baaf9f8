package io.relais.node.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileVariablesTest {
  @TempDir private Path folder;

  private static Loaded load(Map<String, String> environment) {
    return ConfigurationLoader.load(
        new ConfigurationLoader.Sources(null, environment, List.of(), List.of()));
  }

  @Test
  void a_variable_can_name_the_file_with_its_value() throws IOException {
    String file = Files.writeString(folder.resolve("secret"), "a long secret \r\n").toString();
    Loaded loaded =
        load(
            Map.of(
                "RELAIS_ADMIN_PASSWORD_FILE",
                file,
                "RELAIS_AUTHENTICATION_PASSWORD_FILE",
                file,
                "RELAIS_KEY_FILE",
                file));

    assertThat(loaded.configuration().admin().password()).isEqualTo("a long secret ");
    assertThat(loaded.configuration().authentication().passwordFile()).hasToString(file);
    assertThat(loaded.warnings()).isEmpty();
    assertThatThrownBy(() -> load(Map.of("RELAIS_ADMIN_PASSWORD_FILE", file + "s")))
        .hasMessageContaining("does not exist");
    assertThatThrownBy(
            () ->
                load(
                    Map.of(
                        "RELAIS_ADMIN_PASSWORD_FILE",
                        file,
                        "RELAIS_ADMIN_PASSWORD",
                        "another secret")))
        .hasMessageContaining("unset one");
  }
}
