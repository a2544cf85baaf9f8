package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.password4j.Argon2Function;
import com.password4j.Password;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswdCommandTest {
  @TempDir Path folder;

  @Test
  void a_new_file_has_one_matching_argon2id_hash_and_is_readable_only_by_its_owner()
      throws IOException {
    Path file = folder.resolve("users");

    Ran result = Ran.relais("passwd", "-c", "-b", file.toString(), "ann", "s3cret: é");

    assertThat(result).isEqualTo(new Ran(0, "", ""));
    List<String> lines = Files.readAllLines(file);
    assertThat(lines).hasSize(1);
    assertThat(lines.getFirst()).startsWith("ann:$argon2id$v=19$m=19456,t=2,p=1$");
    String hash = lines.getFirst().substring("ann:".length());
    Argon2Function function = Argon2Function.getInstanceFromHash(hash);
    assertThat(Password.check("s3cret: é", hash).with(function)).isTrue();
    assertThat(Password.check("secret", hash).with(function)).isFalse();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void the_hash_is_chosen_as_with_mosquitto_passwd() throws IOException {
    Path file = folder.resolve("users");

    Ran quick = Ran.relais("passwd", "-c", "-H", "sha512-pbkdf2", "-b", file.toString(), "a", "b");
    Ran unknown = Ran.relais("passwd", "-H", "md5", "-b", file.toString(), "a", "b");

    assertThat(quick).isEqualTo(new Ran(0, "", ""));
    assertThat(unknown.err()).contains("-H is 'md5', but must be argon2id or sha512-pbkdf2");
    assertThat(Files.readString(file)).startsWith("a:$7$1000$");
  }

  @Test
  void a_user_keeps_its_kind_of_hash_until_an_option_changes_it() throws IOException {
    Path file = Files.writeString(folder.resolve("users"), "");

    Ran.relais("passwd", "--scram", "-b", file.toString(), "ann", "one");
    String first = Files.readString(file);
    Ran.relais("passwd", "-b", file.toString(), "ann", "two");
    String second = Files.readString(file);
    Ran.relais("passwd", "--no-scram", "-b", file.toString(), "ann", "three");

    assertThat(first).startsWith("ann:SCRAM-SHA-256$4096:");
    assertThat(second).startsWith("ann:SCRAM-SHA-256$4096:").isNotEqualTo(first);
    assertThat(Files.readString(file)).startsWith("ann:$argon2id$");
  }

  @Test
  void other_lines_stay_when_a_user_is_added_changed_or_deleted() throws IOException {
    Path file = Files.writeString(folder.resolve("users"), "# staff\nbob:$7$x\nann:old\n");

    Ran.relais("passwd", "-b", file.toString(), "ann", "one");
    Ran.relais("passwd", "-b", file.toString(), "cyd", "two");
    Ran deleted = Ran.relais("passwd", "-D", file.toString(), "bob");

    assertThat(deleted.code()).isZero();
    List<String> lines = Files.readAllLines(file);
    assertThat(lines).hasSize(3);
    assertThat(lines.get(0)).isEqualTo("# staff");
    assertThat(lines.get(1)).startsWith("ann:$argon2id$");
    assertThat(lines.get(2)).startsWith("cyd:$argon2id$");
    try (var left = Files.list(folder)) {
      assertThat(left).containsExactly(file);
    }
  }

  @Test
  void invalid_operations_fail_with_an_explanation() throws IOException {
    Path file = Files.writeString(folder.resolve("users"), "");

    assertThat(Ran.relais("passwd", "-b", folder.resolve("absent").toString(), "ann", "x"))
        .isEqualTo(
            new Ran(
                1,
                "",
                "relais: " + folder.resolve("absent") + " does not exist; use -c to create it\n"));
    assertThat(Ran.relais("passwd", "-D", file.toString(), "ann").err()).contains("no user 'ann'");
    assertThat(Ran.relais("passwd", file.toString(), "ann", "x").err()).contains("Use -b to pass");
    assertThat(Ran.relais("passwd", "-b", file.toString(), "a:b", "x").code()).isEqualTo(2);
  }
}
