package io.relais.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeclarationFilesTest {
  @TempDir private Path folder;

  private DeclarationFiles read(String first, String second) throws IOException {
    Files.writeString(folder.resolve("a.yaml"), first);
    Files.writeString(
        Files.createDirectory(folder.resolve("b")).resolve("c.yml"),
        second,
        StandardCharsets.UTF_16);
    Files.writeString(folder.resolve(".gitlab-ci.yml"), "stages: []");
    return new DeclarationFiles(folder, Map.of("P", "of env"));
  }

  @Test
  void files_are_joined_in_order_and_text_stays_as_written() throws IOException {
    DeclarationFiles files =
        read(
            "users: { a: { password: 1.50 } }\nlist: [1, 007, no]\n---\ngroups: { g: [b] }",
            "users: { b: { password: { from-env: P } } }\r\nlist: [true, '2', 0.5]");

    assertThat(files.declaration().toString().replace('"', '\''))
        .isEqualTo(
            "{'users':{'a':{'password':'1.50'},'b':{'password':'of env','groups':['g']}},'list':[1,'007','no',true,'2',0.5]}");
    assertThat(files.placeOf("list[3].effect")).endsWith("c.yml:2: list[3].effect");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "users: { a: { password: y } }|users.a.password is also declared in",
        "groups: { g: [nobody] }|is not declared in users",
        "k: { from-env: Q }|needs the variable Q",
        "k: { from-file: none }|does not exist",
        "k: !secret a|YAML tag",
        "password: ${P}|variables are not expanded",
        "k: [&a 1, *a]|YAML alias",
        "k: [|is not valid YAML",
        "- a|must have sections"
      })
  void a_mistake_names_its_file(String second, String message) {
    assertThatThrownBy(() -> read("users: { a: { password: x } }", second))
        .hasMessageContainingAll("c.yml", message);
  }

  @Test
  void a_link_to_a_missing_folder_is_not_taken_as_empty() throws IOException {
    Files.createSymbolicLink(folder.resolve("common"), folder.resolve("gone"));
    assertThatThrownBy(() -> read("users: {}", "")).hasMessageContaining("common");
  }
}
