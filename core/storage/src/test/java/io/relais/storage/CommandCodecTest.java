package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Tests the codec with an example of each kind of command. [RestartTest] and other tests pass
/// whole command sequences through the codec.
class CommandCodecTest {
  private static final Message MESSAGE =
      new Message(
          "t/é", Message.topicBytes("t/é"), new byte[] {1, 2}, new byte[] {3}, 2, true, 7, "c");

  private static List<Command> examples() throws MalformedPacket {
    SubscriptionFilter filter = SubscriptionFilter.parse("$share/g/t/#");
    var subscription = new StoredSubscription(filter, 2, false, true, 1, 268_435_455);
    return List.of(
        new Command.BeginBatch("n1", 3, 12),
        new Command.NodeUp("n1", 3),
        new Command.NodeGone("n1"),
        new Command.Disown("n1", Long.MAX_VALUE, List.of("a", "b")),
        new Command.SetLimits(new StoreLimits(1, 2, true, 3, 4, 5, 6, 7)),
        new Command.Claim("c", "n1", 3, true, false, Command.NEVER, 65_535, null),
        new Command.Claim("c", "n1", 3, false, true, 0, 1, new Command.StoredWill(MESSAGE, 5, -1)),
        new Command.LeaveSession("c", 9, Command.Parting.BY_SERVER, -1, 12),
        new Command.LeaveSession("c", 9, Command.Parting.LOST, 5, 12),
        new Command.EndSession("c"),
        new Command.Subscribe("c", 9, List.of(subscription)),
        new Command.Unsubscribe("c", 9, List.of(filter)),
        new Command.Withdraw("c", List.of(filter)),
        new Command.TakeExclusive("c", "n1", 3, "t"),
        new Command.DropExclusive("c", "n1", List.of("t")),
        new Command.QueueRetained("c", 9, subscription, null),
        new Command.QueueRetained("c", 9, subscription, "t"),
        new Command.Append(MESSAGE, null, 0, 0, List.of()),
        new Command.Append(MESSAGE, "c", 9, 65_535, List.of()),
        new Command.Append(MESSAGE, "another", 9, 0, List.of(new Command.Served(filter, "n2"))),
        new Command.AssignShared(filter, 4, List.of(new Command.Assignment(1L << 60, "c", 9))),
        new Command.RemoveShared(filter, 4, new long[] {1L << 60, 0}),
        new Command.PutBack(filter, List.of(MESSAGE, MESSAGE)),
        new Command.EndShared(filter, 4, Long.MAX_VALUE),
        new Command.Delay(MESSAGE, 1_000, "c", 9, 1),
        new Command.DropDelayed(5),
        new Command.Append(MESSAGE, "c", 9, 0, List.of(), 1_800_000_000_000L),
        new Command.WantStreams(
            "n1", List.of(new Command.WantedStream("s", 7, "t/#", List.of("a", "b")))),
        new Command.RecordMessage(MESSAGE, 12),
        new Command.Followed(7, "a", 4, 3, 2, 1),
        new Command.TrimStreams(1_000, 5),
        new Command.PubrelReceived("c", -1, 5),
        new Command.PubrecReceived("c", 9, 5),
        new Command.Acknowledge("c", 9, new long[] {5, 6}),
        new Command.PutUser("u", "hash", List.of("g"), true),
        new Command.ChangeUser("u", null, "hash", null),
        new Command.ChangeUser("u", "old", null, List.of()),
        new Command.DropUser("u"),
        new Command.PutDocument("bans", "1", true, "{}"),
        new Command.DropDocument("bans", "1"),
        new Command.ReplaceDocument("bans", "1", "{}", "[]"),
        new Command.OpenQueue(SubscriptionFilter.parse("$queue/q/t"), 100),
        new Command.DropQueue(SubscriptionFilter.parse("$queue/q/t")),
        new Command.WantReplayStreams(
            "n1",
            List.of(new Command.WantedStream("$replay/s", 7, "t/#", List.of(Streams.REPLAY)))),
        new Command.TrimReplayStreams(1_000, List.of(new Command.Cutoff(7, 5))),
        new Command.AdvanceReplay(
            "c",
            9,
            SubscriptionFilter.parse("$replay/1h/t"),
            List.of(new Command.Replayed(3, MESSAGE)),
            new ReplayPosition(7, 4, 5)),
        new Command.Republish(
            3, new Command.Followed(7, "a", 4, 3, 2, 1), List.of(MESSAGE, MESSAGE)),
        new Command.AddToStream(7, MESSAGE),
        new Command.KeepBirth("spBv1.0/g/NBIRTH/e", "metrics", MESSAGE),
        new Command.Renumber("c", 9, 70_000, 65_535),
        new Command.Claim("c", "n1", 3, false, true, 0, 1, null, true),
        new Command.Together(
            List.of(new Command.DropUser("u"), new Command.DropDocument("a", "b"))),
        new Command.QueueFor("c", MESSAGE),
        new Command.Evict("acme/", 300),
        new Command.ClaimAs(
            new Command.Claim("c", "n1", 3, false, true, 0, 1, null, true), "u", true, false),
        new Command.ClaimAs(
            new Command.Claim("c", "n1", 3, true, false, 0, 1, null), null, false, true),
        new Command.SetRights("c", 9, new SessionRights("l", List.of("+t"), true), null),
        new Command.SetRights("c", 9, SessionRights.NONE, SessionRights.NONE),
        new Command.SweepQueue("c", 4, 5, 6),
        new Command.SweepQueue(null, 4, 1L << 62, Long.MAX_VALUE),
        new Command.DiscardBacklog(7, "a"),
        new Command.WantFeatureStreams(
            "$f/", "n1", List.of(new Command.WantedStream("$f/s", 7, "t/#", List.of("a")))),
        new Command.PauseQueue(SubscriptionFilter.parse("$queue/q/t")),
        new Command.ReturnShared("c", 9, new long[] {1, 2}),
        new Command.DropQueue(SubscriptionFilter.parse("$share/g/t")),
        new Command.ReleaseSession("c"),
        new Command.ReleaseSessionsOf(List.of("u", "v")),
        new Command.Append(MESSAGE, "c", 9, 0, List.of(), 0, true),
        new Command.SetDiskCapacity(300),
        new Command.SetAside("bridge/b", "", List.of(), null),
        new Command.SetAside(
            "sink/s",
            "acme/",
            List.of(
                new SetAsideMessage(
                    0,
                    5,
                    "why",
                    new SetAsideMessage.Origin("r", 7, 3, 2),
                    MESSAGE,
                    new byte[] {1})),
            new Command.Followed(7, "s", 4, 3, 2, 1)),
        new Command.RetrySetAside("sink/s", 1, 9),
        new Command.SettleSetAside("webhook/w", -1, 4, new long[0], List.of(), List.of()),
        new Command.SettleSetAside(
            "sink/s",
            2,
            4,
            new long[] {1, 2},
            List.of(new SetAsideMessage.Refusal(3, "why", new byte[] {1})),
            List.of(new Command.Written(7, "s", 2))),
        new Command.RequeueSetAside("bridge/b", "$bridge/b", 1, 9),
        new Command.DiscardSetAside("sink/s", 1, 9));
  }

  @Test
  void each_kind_of_command_survives_a_round_trip() throws MalformedPacket {
    for (Command command : examples()) {
      var bytes = new ByteWriter(64);
      CommandCodec.write(bytes, command);
      var from = new ByteReader(bytes.copy());

      Command back = CommandCodec.read(from);

      assertThat(from.isAtEnd()).as("%s", command).isTrue();
      assertThat(back).usingRecursiveComparison().isEqualTo(command);
    }
  }

  @Test
  void there_is_an_example_of_each_kind() throws MalformedPacket {
    Set<Class<?>> derived = Set.of(Command.Fire.class, Command.Sweep.class);

    assertThat(examples().stream().map(Object::getClass).collect(Collectors.toSet()))
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(Command.class.getPermittedSubclasses())
                .filter(kind -> !derived.contains(kind))
                .toList());
  }

  @Test
  void truncated_or_unknown_commands_are_refused() throws MalformedPacket {
    for (Command command : examples()) {
      var bytes = new ByteWriter(64);
      CommandCodec.write(bytes, command);
      for (int length = 0; length < bytes.length(); length++) {
        byte[] part = Arrays.copyOf(bytes.array(), length);
        assertThatThrownBy(() -> CommandCodec.read(new ByteReader(part)))
            .as("%s, %d bytes", command, length)
            .isInstanceOf(StoreException.class);
      }
    }
    assertThatThrownBy(() -> CommandCodec.read(new ByteReader(new byte[] {99})))
        .hasMessageContaining("newer version");
  }

  /// The decoder must reject an invalid command, because applying it would fail on every node.
  @Test
  void commands_that_cannot_be_applied_are_refused() throws MalformedPacket {
    SubscriptionFilter plain = SubscriptionFilter.parse("t/#");
    var subscription = new StoredSubscription(plain, 3, false, true, 1, 0);

    assertRefused(new Command.Subscribe("c", 9, List.of(subscription)), "QoS 3");
    assertRefused(new Command.EndShared(plain, 4, 5), "shared group, but has t/#");
  }

  private static void assertRefused(Command command, String expectedMessage) {
    var bytes = new ByteWriter(64);
    CommandCodec.write(bytes, command);
    assertThatThrownBy(() -> CommandCodec.read(new ByteReader(bytes.copy())))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(expectedMessage);
  }

  @Test
  void the_bytes_of_a_format_never_change() throws Exception {
    List<String> lines =
        new ArrayList<>(List.of("# checkpoints have the store format " + DataDirectory.FORMAT));
    for (Command command : examples()) {
      var bytes = new ByteWriter(64);
      CommandCodec.write(bytes, command);
      lines.add(HexFormat.of().formatHex(bytes.copy()));
    }
    Path actual = Files.write(Path.of("target/commands.txt"), lines);

    assertThat(actual)
        .as("Other bytes need a new format: see 'Rolling upgrades' in docs/internals/releases.md")
        .hasSameTextualContentAs(recorded(ClusterFormats.OWN.written()));
  }

  @Test
  void the_commands_of_all_announced_formats_can_be_read() throws Exception {
    for (int format = ClusterFormats.OWN.oldest();
        format <= ClusterFormats.OWN.newest();
        format++) {
      List<String> lines = Files.readAllLines(recorded(format));
      for (String line : lines.subList(1, lines.size())) {
        var from = new ByteReader(HexFormat.of().parseHex(line));

        Command command = CommandCodec.read(from);

        assertThat(from.isAtEnd()).as("format %d: %s", format, command).isTrue();
      }
    }
  }

  @Test
  void each_command_reports_the_format_that_introduced_it() throws Exception {
    Set<Byte> known = new HashSet<>();
    for (int format = 1; format <= ClusterFormats.OWN.newest(); format++) {
      List<String> lines = Files.readAllLines(recorded(format));
      for (String line : lines.subList(1, lines.size())) {
        byte first = HexFormat.of().parseHex(line)[0];
        if (known.add(first)) {
          assertThat(CommandCodec.formatOf(first)).as(line).isEqualTo(format);
        }
      }
    }
  }

  private static Path recorded(int format) {
    return Path.of("src/test/resources/commands-" + format + ".txt");
  }
}
