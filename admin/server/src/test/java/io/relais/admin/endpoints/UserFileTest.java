package io.relais.admin.endpoints;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.admin.endpoints.UserFile.Format;
import io.relais.api.ImportedUser;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserFileTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "username,password,groups\njörg,\"a,b\",x;y\n",
        "\uFEFFUserName;Password;Groups\r\njörg;a,b;\"x;y\"\r\n",
        "username\tpassword\tgroups\rjörg\ta,b\tx;y\r",
        "sep=;\nusername;password;groups\njörg;a,b;\"x;y\"",
        "username,password,groups,\njörg,\"a,b\",x;y,\n",
        "room,User name,password,note,group\n7, jörg ,\"a,b\",new,x;y\n",
        "Devices of the plant;;\n;;\nusername;password;groups\n;;\n\njörg;a,b;\"x;y\"\n;;\n"
      })
  void a_table_gives_the_same_user_however_it_was_saved(String text) {
    for (byte[] saved :
        List.of(text.getBytes(UTF_8), text.replace("\uFEFF", "").getBytes(UTF_16))) {
      assertThat(UserFile.read(saved, Format.CSV, UTF_8))
          .extracting(UserFile.Line::user)
          .containsExactly(new ImportedUser("jörg", "a,b", null, List.of("x", "y")));
    }
  }

  @Test
  void a_separator_in_a_password_rejects_the_line_instead_of_truncating_the_password() {
    assertThat(UserFile.read("username;password;\nann;a;b\n".getBytes(UTF_8), Format.CSV, UTF_8))
        .extracting(UserFile.Line::problem)
        .containsExactly("has 3 values, but the header has 2");
  }

  @Test
  void a_space_after_the_separator_is_part_of_a_password_only_if_the_header_has_none() {
    String lines = "ann, password\nbob,\" secret\"\ncy,secret \ndee,a b\n";

    assertThat(UserFile.read(("username, password\n" + lines).getBytes(UTF_8), Format.CSV, UTF_8))
        .extracting(line -> String.valueOf(line.problem()).contains("space at the start or end"))
        .containsExactly(true, false, true, false);
    assertThat(UserFile.read(("username,password\n" + lines).getBytes(UTF_8), Format.CSV, UTF_8))
        .extracting(line -> line.user().password())
        .containsExactly(" password", " secret", "secret ", "a b");
  }

  @Test
  void a_password_in_another_encoding_is_not_guessed() {
    assertThatThrownBy(
            () ->
                UserFile.read("username,password\nann,tür".getBytes(ISO_8859_1), Format.CSV, UTF_8))
        .hasMessageContainingAll("not UTF-8 text in line 2", "--encoding");
  }

  @Test
  void a_file_is_read_in_the_encoding_that_the_option_names() {
    Charset czech = Charset.forName("windows-1250");

    assertThat(
            UserFile.read("username,password\nKuchyň,heslo-ř".getBytes(czech), Format.CSV, czech))
        .extracting(UserFile.Line::user)
        .containsExactly(new ImportedUser("Kuchyň", "heslo-ř", null, null));
  }

  @Test
  void a_broken_quote_does_not_change_a_password() {
    byte[] saved = "\"Plant\" users\nusername,password\nann,\"a\"b\n".getBytes(UTF_8);

    assertThatThrownBy(() -> UserFile.read(saved, Format.CSV, UTF_8))
        .hasMessageContainingAll("text after a closing quotation mark", "line 3");
  }

  @Test
  void columns_with_other_titles_can_be_named_and_an_empty_cell_gives_no_groups() {
    byte[] file = "username;Identifiant;Mot de passe;Classe\nx;ann;a;5B\ny;bob;b;".getBytes(UTF_8);
    var columns = new UserFile.Columns("identifiant", "Mot de passe", "Classe");

    assertThat(UserFile.read(file, Format.CSV, UTF_8, columns))
        .map(UserFile.Line::user)
        .containsExactly(
            new ImportedUser("ann", "a", null, List.of("5B")),
            new ImportedUser("bob", "b", null, null));
  }
}
