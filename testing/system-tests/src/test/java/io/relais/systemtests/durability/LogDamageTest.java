package io.relais.systemtests.durability;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Truncates the newest write-ahead log of a killed store, or changes one byte in it. Truncation is
/// a normal result of a crash, so startup must recover everything before the cut. A change before
/// the end is corruption, so startup must report its position.
@Tag("faults")
class LogDamageTest {
  private static final int MESSAGES = 40;
  private static final int TAIL_BYTES = 4_096;
  private static final int CUTS = Integer.getInteger("relais.chaos.cuts", 8);
  private static final Duration END_MAX = Duration.ofSeconds(30);

  @TempDir private Path home;

  /// The length of the log after each message was acknowledged, indexed by message number.
  private final List<Long> lengths = new ArrayList<>();

  private Path data() {
    return home.resolve("data");
  }

  /// Creates a store with 40 messages and kills its process.
  ///
  /// @param lastBytes the size of the last message
  /// @return the store's newest log file
  private Path fill(int lastBytes) throws IOException {
    Path data = data();
    RelaisProcess broker = RelaisProcess.start(Map.of(), "store=disk", "data=" + data);
    try (MqttSocket keeper = new MqttSocket("K", broker.link(), MQTT_5);
        MqttSocket publisher = new MqttSocket("P", broker.link(), MQTT_5)) {
      keeper.connect("keeper", Connecting::persistent);
      keeper.subscribe("kept", 1);
      keeper.cut();
      publisher.connect("publisher");
      for (int i = 0; i < MESSAGES; i++) {
        int size = i == MESSAGES - 1 ? lastBytes : i * 7 % 300;
        publisher.publish("kept", "message " + i + "x".repeat(size), 1);
        lengths.add(Files.size(newestLog(data)));
      }
      return newestLog(data);
    } finally {
      broker.process().kill();
      broker.process().awaitEnd(END_MAX);
      broker.close();
    }
  }

  private static Path newestLog(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      return files
          .filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
          .max((a, b) -> a.getFileName().toString().compareTo(b.getFileName().toString()))
          .orElseThrow(() -> new AssertionError("no log of the store below " + data));
    }
  }

  @Test
  void a_truncated_log_recovers_everything_acknowledged_before_the_cut() throws IOException {
    Path log = fill(100);
    long seed = Long.getLong("relais.seed", 1);
    Random random = new Random(seed);
    long length = lengths.getLast();
    SortedSet<Long> cuts = new TreeSet<>();
    cuts.add(length - 1);
    cuts.add(lengths.get(MESSAGES - 2));
    cuts.add(lengths.get(MESSAGES - 3) + 1);
    while (cuts.size() < CUTS) {
      cuts.add(length - random.nextInt((int) Math.min(TAIL_BYTES, length - lengths.getFirst())));
    }

    for (long cut : cuts) {
      Path copy = copy();
      Path cutLog = copy.resolve(data().relativize(log));
      try (FileChannel channel = FileChannel.open(cutLog, StandardOpenOption.WRITE)) {
        channel.truncate(cut);
      }

      int recovered = messagesIn(copy, "cut at byte %,d (seed %d)".formatted(cut, seed));

      long before = lengths.stream().filter(end -> end <= cut).count();
      assertThat((long) recovered)
          .as("messages after a cut at byte %,d of %,d (seed %d)", cut, length, seed)
          .isBetween(before, (long) MESSAGES);
    }
  }

  /// Disks write pages in any order. If the sync of a write never completed, later pages of the
  /// write may be present without the first page.
  @Test
  void a_missing_page_in_the_last_write_is_treated_as_the_end_of_the_log() throws IOException {
    Path log = fill(200_000);
    Path copy = copy();
    long before = lengths.get(MESSAGES - 2);
    try (FileChannel channel =
        FileChannel.open(copy.resolve(data().relativize(log)), StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(4_096), before);
    }

    int recovered = messagesIn(copy, "without the page at byte " + before);

    assertThat(recovered).isEqualTo(MESSAGES - 1);
  }

  @Test
  void a_changed_byte_before_the_end_fails_startup_and_its_offset_is_reported() throws IOException {
    Path log = fill(100);
    Path copy = copy();
    Path changed = copy.resolve(data().relativize(log));
    long at = lengths.get(MESSAGES / 2) - 20;
    try (FileChannel channel =
        FileChannel.open(changed, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer oneByte = ByteBuffer.allocate(1);
      channel.read(oneByte, at);
      oneByte.put(0, (byte) (oneByte.get(0) ^ 0x10)).flip();
      channel.write(oneByte, at);
    }

    RelaisProcess broker = RelaisProcess.launch(Map.of(), "store=disk", "data=" + copy);
    int code;
    try {
      code = broker.process().awaitEnd(END_MAX);
    } finally {
      broker.process().kill();
      broker.close();
    }

    assertThat(code).as("exit code; it said: %s", broker.output()).isNotZero();
    assertThat(broker.output())
        .contains(changed.getFileName().toString())
        .containsPattern("(offset|byte) [\\d,]+");
  }

  private Path copy() throws IOException {
    Path copy = Files.createTempDirectory(home, "copy");
    try (Stream<Path> files = Files.walk(data())) {
      for (Path file : files.toList()) {
        Path to = copy.resolve(data().relativize(file));
        if (Files.isDirectory(file)) {
          Files.createDirectories(to);
        } else {
          Files.copy(file, to);
        }
      }
    }
    return copy;
  }

  /// Returns how many messages the store contains, and checks that they are the first messages
  /// sent, in order.
  private static int messagesIn(Path data, String description) {
    try (var broker = EmbeddedRelais.start("store=disk", "data=" + data);
        MqttSocket keeper = new MqttSocket("K", broker.link(), MQTT_5);
        MqttSocket publisher = new MqttSocket("P", broker.link(), MQTT_5)) {
      publisher.connect("publisher");
      publisher.publish("kept", "end", 1);
      assertThat(keeper.connect("keeper", Connecting::persistent).sessionPresent())
          .as(description)
          .isTrue();
      for (int i = 0; i <= MESSAGES; i++) {
        Packet.Publish message = keeper.receive();
        String text = MqttSocket.text(message);
        if (text.equals("end")) {
          return i;
        }
        assertThat(text).as(description).startsWith("message " + i);
      }
      throw new AssertionError(description + ": more messages than were sent");
    }
  }
}
