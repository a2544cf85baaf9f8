package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreCommandTest {
  private static final List<String> LINES =
      List.of(
          "{\"type\":\"header\",\"format\":11,\"version\":\"V\",\"position\":9,\"logTimeMillis\":1000,\"wallMillis\":2000,\"lastNumber\":9}",
          "{\"type\":\"node\",\"node\":\"n\",\"incarnation\":3}",
          "{\"type\":\"user\",\"username\":\"ann\",\"passwordHash\":\"$argon2id$v=19$x\"}",
          "{\"type\":\"message\",\"id\":4,\"topic\":\"t\",\"payload\":\"héllo\",\"encoding\":\"text\",\"messageQos\":2,\"messageRetain\":true,\"expiresAtMillis\":9000,\"publisher\":\"p\"}",
          "{\"type\":\"session\",\"clientId\":\"c\",\"persistent\":true,\"queue\":1,\"head\":0,\"next\":7,\"epoch\":2,\"incarnation\":3,\"expirySeconds\":60,\"window\":5,\"sentBelow\":1,\"deferred\":false,\"ended\":false,\"will\":{\"delaySeconds\":9,\"topic\":\"w\",\"payload\":\"\",\"encoding\":\"text\",\"messageQos\":0,\"messageRetain\":false},\"willDueMillis\":800,\"separateCopies\":true,\"user\":{\"name\":\"ann\",\"owner\":true,\"inFile\":true},\"willAt\":{\"atMillis\":5000,\"number\":2},\"endAt\":{\"atMillis\":6000,\"number\":3},\"subscriptions\":[{\"filter\":\"$share/g/s\",\"qos\":1,\"noLocal\":false,\"retainAsPublished\":true,\"retainHandling\":2,\"id\":8},{\"filter\":\"t\",\"qos\":2,\"noLocal\":true,\"retainAsPublished\":false,\"retainHandling\":0,\"id\":0,\"owedAfter\":\"s\"}],\"receivedIds\":[3,65535]}",
          "{\"type\":\"entry\",\"queue\":1,\"sequence\":2,\"qos\":2,\"retain\":false,\"subscriptionIds\":[8,9],\"released\":true,\"packetId\":40000,\"message\":4}",
          "{\"type\":\"entry\",\"queue\":1,\"sequence\":5,\"qos\":1,\"retain\":false,\"from\":\"$share/g/s\",\"topic\":\"s\",\"payload\":\"/wA=\",\"encoding\":\"base64\",\"messageQos\":1,\"messageRetain\":false,\"encodedProperties\":\"AQE=\"}",
          "{\"type\":\"group\",\"filter\":\"$share/g/s\",\"queue\":6,\"head\":4611686018427387904,\"next\":4611686018427387906}",
          "{\"type\":\"entry\",\"queue\":6,\"sequence\":4611686018427387905,\"qos\":1,\"retain\":false,\"topic\":\"s\",\"payload\":\"x\",\"encoding\":\"text\",\"messageQos\":1,\"messageRetain\":false}",
          "{\"type\":\"will-topic\",\"name\":\"w\",\"publishedMillis\":850}",
          "{\"type\":\"retained\",\"storedAtMillis\":900,\"expiryNumber\":5,\"topic\":\"t\",\"message\":4}",
          "{\"type\":\"delayed\",\"number\":7,\"dueAtMillis\":4000,\"topic\":\"d\",\"payload\":\"x\",\"encoding\":\"text\",\"messageQos\":1,\"messageRetain\":false}",
          "{\"type\":\"exclusive\",\"filter\":\"x\",\"clientId\":\"e\",\"node\":\"n\",\"incarnation\":3}");

  @TempDir Path folder;
  private Path file = Path.of("");
  private Path data = Path.of("");

  @BeforeEach
  void write() throws IOException {
    data = folder.resolve("data");
    file = Files.write(folder.resolve("lines"), LINES);
  }

  private Ran store(String subcommand, String... more) {
    return Ran.relais(
        java.util.stream.Stream.concat(
                java.util.stream.Stream.of("store", subcommand, data.toString()),
                java.util.stream.Stream.of(more))
            .toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void an_export_that_was_saved_on_windows_is_imported(Charset charset) throws IOException {
    Files.writeString(file, "\uFEFF" + String.join("\r\n", LINES), charset);

    Ran imported = store("import", "-i", file.toString());

    assertThat(imported.out()).as(imported.err()).contains("1 sessions, 3 queued");
  }

  @Test
  void an_import_is_exported_again_line_for_line() throws IOException {
    Ran imported = store("import", "-i", file.toString());
    Path out = folder.resolve("out");
    Ran exported = store("export", "-o", out.toString());

    assertThat(imported.err()).isEmpty();
    assertThat(imported.code()).isZero();
    assertThat(imported.out())
        .contains("1 sessions, 3 queued, 1 retained and 1 delayed messages, 1 users");
    assertThat(exported).isEqualTo(new Ran(0, "", ""));
    assertThat(Files.readAllLines(out))
        .map(line -> line.replaceFirst("\"version\":\"[^\"]*\"", "\"version\":\"V\""))
        .isEqualTo(LINES);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(out)))
        .isEqualTo("rw-------");
    assertThat(store("export").out()).isEqualTo(Files.readString(out));
  }

  @Test
  void a_check_prints_a_summary_of_the_contents_and_ok() {
    store("import", "-i", file.toString());

    Ran lines = store("check");
    Ran json = store("check", "--json");

    assertThat(lines.code()).isZero();
    assertThat(lines.out())
        .contains("position           9" + System.lineSeparator())
        .contains("log time           1970-01-01T00:00:01Z")
        .contains("queued messages    3")
        .contains("history            none")
        .endsWith("OK" + System.lineSeparator());
    assertThat(json.out())
        .startsWith("{\"sound\":true,\"format\":11,\"position\":9,")
        .contains("\"users\":1", "\"history\":\"none\"")
        .contains("\"damageCount\":0,\"damages\":[]}");
  }

  @Test
  void a_damaged_file_is_reported_with_exit_code_1() throws IOException {
    store("import", "-i", file.toString());
    try (var files = Files.list(data.resolve("state"))) {
      for (Path stateFile :
          files.filter(any -> any.toString().matches(".*\\.(log|sst)")).toList()) {
        byte[] bytes = Files.readAllBytes(stateFile);
        if (bytes.length > 100) {
          bytes[60] ^= 1;
        }
        Files.write(stateFile, bytes, StandardOpenOption.TRUNCATE_EXISTING);
      }
    }

    Ran result = store("check");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.out()).contains("damaged: " + data).contains("DAMAGED in ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "1 | {} | type is missing; it must be a string",
        "1 | {\"type\":\"user\",\"username\":\"a\",\"passwordHash\":\"$argon2id$\"} | the header"
            + " must come first",
        "1 | {\"type\":\"header\",\"format\":4} | the format is 4, but this version of Relais reads [1, 5, 6, 7, 8, 9, 10, 11]",
        "3 | {\"type\":\"user\",\"username\":\"a\",\"passwordHash\":\"plain\"} | is not a"
            + " supported password hash",
        "3 | {\"type\":\"user\",\"username\":\"a\",\"hash\":\"x\"} | passwordHash is missing",
        "3 | {\"type\":\"user | each line must be one JSON object",
        "3 | {\"type\":\"usr\"} | the type is 'usr'; it must be one of header, node, user",
        "3 | {\"type\":\"node\",\"node\":\"n\",\"incarnation\":3} | node 'n' appears more than once",
        "3 | {\"type\":\"node\",\"node\":\"m\",\"incarnation\":3,\"x\":1} | x is not a known"
            + " field; valid fields here are incarnation, node, type",
        "6 | {\"type\":\"entry\",\"queue\":6,\"sequence\":2,\"qos\":1,\"message\":4} | entries"
            + " must follow the session or group that owns their queue, but the current queue is 1",
        "6 | {\"type\":\"entry\",\"queue\":1,\"sequence\":2,\"qos\":1,\"message\":5} | message 5"
            + " must be defined before it is referenced",
        "6 | {\"type\":\"entry\",\"queue\":1,\"sequence\":9,\"qos\":1,\"message\":4} | but must be"
            + " at least 0 and less than the queue's next, 7",
        "6 | {\"type\":\"entry\",\"queue\":1,\"sequence\":2,\"qos\":0,\"message\":4} | qos is"
            + " invalid; it must be a whole number from 1 to 2",
      })
  void an_invalid_line_is_reported_with_what_is_allowed_and_nothing_is_imported(
      int number, String line, String expectedMessage) throws IOException {
    var lines = new java.util.ArrayList<>(LINES);
    lines.set(number - 1, line);
    Files.write(file, lines);

    Ran result = store("import", "-i", file.toString());

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err())
        .startsWith("relais: " + file + " line " + number + ": ")
        .contains(expectedMessage)
        .contains("nothing was imported");
    assertThat(data).doesNotExist();
  }

  @Test
  void inconsistent_lines_are_refused() throws IOException {
    var lines = new java.util.ArrayList<>(LINES);
    lines.removeIf(line -> line.contains("\"type\":\"group\"") || line.contains("\"queue\":6"));
    Files.write(file, lines);

    Ran result = store("import", "-i", file.toString());

    assertThat(result.err()).contains("$share/g/s").contains("its group has no queue");
    assertThat(data).doesNotExist();
  }

  @Test
  void invalid_operations_fail_with_an_explanation() {
    Ran missing = store("check");
    store("import", "-i", file.toString());
    Ran again = store("import", "-i", file.toString());
    Ran both = store("check", "--set", "store=disk");

    assertThat(missing.code()).isEqualTo(1);
    assertThat(missing.err()).contains("There is no Relais data in " + data);
    assertThat(again.code()).isEqualTo(1);
    assertThat(again.err()).contains("is not empty").contains("needs a new or empty directory");
    assertThat(both.code()).isEqualTo(2);
    assertThat(Ran.relais("store").code()).isEqualTo(2);
    assertThat(Ran.relais("store", "check", "--set", "data=" + data).code()).isZero();
  }
}
