package io.relais.storage;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Generates batches of random commands like those that clients cause, with enough of each kind to
/// reach the limits.
final class RandomHistory {
  static final String[] CLIENTS = {"a", "b", "c", "d"};
  static final StoreLimits SMALL = new StoreLimits(12, 8_000, false, 5, 6, 20_000, 3, 5_000);
  private static final String NODE = "n1";
  private static final String[] TOPICS = {"t", "t/1", "t/2", "t/2/x", "u", "/", "u//y"};
  static final String[] GROUPS = {"$share/g/t/#", "$queue/q/t/#", "$share/h/u", "$queue/r/u"};
  private static final String REPLAY = "$replay/0/t/#";
  private static final String[] FILTERS = {
    "t/#",
    "t/+",
    "u",
    "#",
    "t/2/x",
    "$share/g/t/#",
    "$share/h/u",
    "$exclusive/u",
    "+//y",
    "$queue/q/t/#",
    "$queue/r/u",
    REPLAY
  };

  private RandomHistory() {}

  /// Returns the next batch of commands for the given state.
  static List<Command> batch(Random random, State state, long now, boolean first)
      throws MalformedPacket {
    List<Command> batch = new ArrayList<>();
    if (first) {
      batch.add(new Command.NodeUp(NODE, 1));
      batch.add(new Command.SetLimits(SMALL));
    }
    if (state.hasGarbage()) {
      batch.add(new Command.Sweep());
    }
    state.due(now, 20).forEach(due -> batch.add(new Command.Fire(due)));
    int commands = 1 + random.nextInt(12);
    for (int i = 0; i < commands; i++) {
      batch.add(command(random, state, now));
    }
    // These choices have their own generator, so that they do not change those of the others.
    var sweeps = new Random(now * 31 + commands);
    batch.add(batch.size() - sweeps.nextInt(commands + 1), sweepCommand(sweeps, state));
    return batch;
  }

  /// Like [#batch], but may add a command for the streams, which store messages for `$replay`
  /// subscriptions. This is a separate method because the stored records of a stream depend on how
  /// the commands are split into batches.
  static List<Command> batchWithStreams(Random random, State state, long now, boolean first)
      throws MalformedPacket {
    List<Command> batch = batch(random, state, now, first);
    if (random.nextInt(3) == 0) {
      batch.add(1 + random.nextInt(batch.size()), streamCommand(random, state, now));
    }
    return batch;
  }

  private static Command sweepCommand(Random random, State state) throws MalformedPacket {
    String client = CLIENTS[random.nextInt(CLIENTS.length)];
    StoredSession session = state.session(client);
    SharedQueue group = state.durable().queue(SubscriptionFilter.parse(GROUPS[random.nextInt(2)]));
    return switch (random.nextInt(4)) {
      case 0 ->
          new Command.SetRights(
              client,
              currentEpoch(state, client),
              new SessionRights("login", List.of("-t/2/#", "+t/#"), random.nextBoolean()),
              null);
      case 1 -> new Command.SweepQueue(null, group == null ? 0 : group.queue.id, 0, Long.MAX_VALUE);
      default ->
          new Command.SweepQueue(client, session == null ? 0 : session.queue.id, 0, Long.MAX_VALUE);
    };
  }

  private static Command streamCommand(Random random, State state, long now) {
    if (random.nextBoolean()) {
      return new Command.TrimReplayStreams(
          500 + random.nextInt(10_000),
          state.replayStreams().all().stream()
              .map(stream -> new Command.Cutoff(stream.id(), now - random.nextInt(30_000)))
              .toList());
    }
    List<Command.WantedStream> streams = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      streams.add(
          new Command.WantedStream(
              Streams.REPLAY + i,
              random.nextLong(1, 1L << 53),
              FILTERS[random.nextInt(5)],
              List.of(Streams.REPLAY)));
    }
    return new Command.WantReplayStreams("n" + random.nextInt(2), streams);
  }

  /// Returns the command as another node would receive it, after encoding and decoding.
  static Command roundTrip(Command command) {
    if (command instanceof Command.Fire || command instanceof Command.Sweep) {
      return command; // each node generates these commands itself
    }
    var bytes = new ByteWriter(256);
    CommandCodec.write(bytes, command);
    return CommandCodec.read(new ByteReader(bytes.copy()));
  }

  private static Command command(Random random, State state, long now) throws MalformedPacket {
    String client = CLIENTS[random.nextInt(CLIENTS.length)];
    long epoch = currentEpoch(state, client);
    return switch (random.nextInt(18)) {
      case 0 -> asUser(claim(random, client));
      case 1 ->
          new Command.LeaveSession(
              client,
              epoch,
              Command.Parting.values()[random.nextInt(3)],
              random.nextInt(3) == 0 ? random.nextInt(20) : -1,
              random.nextInt(3));
      case 2, 3 -> {
        var filter = SubscriptionFilter.parse(FILTERS[random.nextInt(FILTERS.length)]);
        int qos = random.nextInt(filter.kind() == SubscriptionFilter.Kind.QUEUE ? 1 : 0, 3);
        yield new Command.Subscribe(
            client,
            epoch,
            List.of(
                new StoredSubscription(
                    filter, qos, false, random.nextBoolean(), 0, random.nextInt(3))));
      }
      case 4 -> {
        List<SubscriptionFilter> filters =
            List.of(SubscriptionFilter.parse(FILTERS[random.nextInt(FILTERS.length)]));
        yield random.nextInt(3) == 0
            ? new Command.Withdraw(client, filters)
            : new Command.Unsubscribe(client, epoch, filters);
      }
      case 5 -> {
        long[] sequences = someSequences(random, state, client);
        yield sequences.length % 4 == 3
            ? new Command.ReturnShared(client, epoch, sequences)
            : new Command.Acknowledge(client, epoch, sequences);
      }
      case 6 -> {
        long[] sequences = someSequences(random, state, client);
        long first = sequences.length == 0 ? 0 : sequences[0];
        yield sequences.length % 2 == 0
            ? new Command.PubrecReceived(client, epoch, first)
            : new Command.Renumber(client, epoch, first, sequences.length);
      }
      case 7 -> {
        List<DelayedMessage> waiting = state.readDelayed(random.nextInt(3), 2);
        yield random.nextInt(3) == 0 && !waiting.isEmpty()
            ? new Command.DropDelayed(waiting.getLast().id())
            : new Command.Delay(message(random, now), now + random.nextInt(9_000), null, 0, 0);
      }
      case 8 -> {
        var filter = SubscriptionFilter.parse(FILTERS[random.nextInt(5)]);
        yield new Command.QueueRetained(
            client, epoch, new StoredSubscription(filter, 1, false, false, 0, 0), null);
      }
      case 9 -> new Command.PubrelReceived(client, epoch, 1 + random.nextInt(3));
      case 10, 15 -> {
        var shared = SubscriptionFilter.parse(GROUPS[random.nextInt(2)]);
        SharedQueue group = state.durable().queue(shared);
        long queue = group == null ? 0 : group.queue.id;
        List<QueueEntry> waiting = state.readShared(shared, 0, 2, 1 << 20);
        long asTransient = random.nextBoolean() ? Math.max(0, epoch) : 0;
        yield switch (random.nextInt(6)) {
          case 0 ->
              new Command.RemoveShared(
                  shared, queue, waiting.stream().mapToLong(QueueEntry::sequence).toArray());
          case 1 -> {
            byte[] payload = ("back " + random.nextInt(1_000)).getBytes(StandardCharsets.UTF_8);
            // Use QoS 1 or 2, because a queue never contains QoS 0 messages.
            var message = Message.of("t/1", payload, 1 + random.nextInt(2), false);
            yield new Command.PutBack(shared, List.of(message));
          }
          case 2 -> {
            long behind = waiting.isEmpty() ? 0 : waiting.getLast().sequence() + 1;
            yield new Command.EndShared(
                shared, queue, random.nextBoolean() ? behind : Long.MAX_VALUE);
          }
          default ->
              new Command.AssignShared(
                  shared,
                  queue,
                  waiting.stream()
                      .map(entry -> new Command.Assignment(entry.sequence(), client, asTransient))
                      .toList());
        };
      }
      case 11 ->
          new Command.Append(message(random, now), client, epoch, 1 + random.nextInt(3), List.of());
      case 12 ->
          switch (random.nextInt(5)) {
            case 0 ->
                new Command.PutUser(
                    client, "hash " + random.nextInt(3), groups(random), random.nextBoolean());
            case 4 ->
                new Command.ChangeUser(
                    client,
                    random.nextBoolean() ? "hash " + random.nextInt(3) : null,
                    random.nextBoolean() ? "hash " + random.nextInt(3) : null,
                    random.nextBoolean() ? groups(random) : null);
            case 1 -> new Command.DropUser(client);
            case 2 ->
                new Command.PutDocument(
                    "c" + random.nextInt(2), client, random.nextBoolean(), "text " + now);
            default -> new Command.DropDocument("c" + random.nextInt(2), client);
          };
      case 16 -> {
        var queue = SubscriptionFilter.parse(GROUPS[1 + 2 * random.nextInt(2)]);
        yield random.nextInt(5) == 0
            ? new Command.DropQueue(queue)
            : new Command.OpenQueue(queue, 1 + random.nextInt(2));
      }
      case 17 -> {
        long from = random.nextInt(100);
        long below = from + random.nextInt(5);
        List<Command.Replayed> messages = new ArrayList<>();
        for (long offset = from; offset < below; offset++) {
          byte[] payload = new byte[random.nextInt(3_000)];
          messages.add(
              new Command.Replayed(offset, Message.of("t", payload, 1 + random.nextInt(2), false)));
        }
        yield new Command.AdvanceReplay(
            client,
            epoch,
            SubscriptionFilter.parse(REPLAY),
            messages,
            new ReplayPosition(7, below, 0));
      }
      default -> new Command.Append(message(random, now), null, 0, 0, List.of());
    };
  }

  private static List<String> groups(Random random) {
    return List.of("g", "h", "i").subList(0, random.nextInt(4));
  }

  private static long[] someSequences(Random random, State state, String client) {
    return state.readQueue(client, 0, 6, 1 << 20).stream()
        .filter(entry -> random.nextInt(3) > 0)
        .mapToLong(QueueEntry::sequence)
        .toArray();
  }

  /// Returns the number that identifies the latest connection to the client's session (its epoch),
  /// or -1 if the client has no session.
  private static long currentEpoch(State state, String client) {
    StoredSession session = state.session(client);
    return session == null ? -1 : session.epoch;
  }

  /// Lets some claims come from a user, whose name is the client ID, so that [Command.DropUser]
  /// releases sessions. An anonymous claim is then refused if the user owns the session.
  private static Command asUser(Command.Claim claim) {
    return claim.window() == 1 && claim.will() == null
        ? claim
        : new Command.ClaimAs(
            claim, claim.window() == 2 ? null : claim.clientId(), claim.window() == 3, true);
  }

  private static Command.Claim claim(Random random, String client) {
    Command.StoredWill will =
        random.nextBoolean()
            ? new Command.StoredWill(
                Message.of(
                    "t/2",
                    ("will of " + client).getBytes(StandardCharsets.UTF_8),
                    1,
                    !client.equals("a")),
                random.nextInt(8),
                -1)
            : null;
    return new Command.Claim(
        client,
        NODE,
        1,
        random.nextInt(5) == 0,
        random.nextInt(6) > 0,
        random.nextInt(4) == 0 ? Command.NEVER : random.nextInt(30),
        1 + random.nextInt(4),
        will,
        client.equals("b"));
  }

  private static Message message(Random random, long now) {
    byte[] payload =
        random.nextInt(8) == 0
            ? new byte[0]
            : ("m" + random.nextInt(1_000) + " ".repeat(random.nextInt(400)))
                .getBytes(StandardCharsets.UTF_8);
    String topic = TOPICS[random.nextInt(TOPICS.length)];
    return new Message(
        topic,
        topic.getBytes(StandardCharsets.UTF_8),
        payload,
        new byte[0],
        random.nextInt(3),
        random.nextInt(4) == 0,
        random.nextInt(4) == 0 ? now + random.nextInt(20_000) : 0,
        random.nextBoolean() ? CLIENTS[random.nextInt(CLIENTS.length)] : null);
  }
}
