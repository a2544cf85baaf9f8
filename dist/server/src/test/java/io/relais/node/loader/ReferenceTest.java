package io.relais.node.loader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ReferenceTest {
  @Test
  void the_configuration_page_matches_the_reference_generated_from_the_records()
      throws IOException {
    Path page = Path.of("../../docs/configuration.md");

    String written = Files.exists(page) ? Files.readString(page) : "";

    assertThat(written)
        .as("stale; run: ./relais config reference > docs/configuration.md")
        .isEqualTo(Reference.markdown());
  }
}
