package io.relais.cluster.ordering;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.Store;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.peer.Receipt;
import io.relais.cluster.state.LateEffects;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.ReplayPosition;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StoreLimits;
import io.relais.storage.StoredSubscription;
import io.relais.storage.table.HeapTables;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Submits each command that holds a list, with a list that exceeds an entry of the log.
class LongListsTest {
  private static final int ENTRY_BYTES_MAX = 600_000;
  private static final int COUNT = 10_000;
  private static final String NAME = "n".repeat(100);
  private static final Message MESSAGE = Message.of("t", new byte[100], 1, false);

  private record SmallLog(Replica replica, AtomicLong next) implements ReplicatedLog {
    @Override
    public Receipt propose(byte[] entry) {
      replica.apply(new Position(0, next.getAndIncrement()), entry);
      return Receipt.TAKEN;
    }

    @Override
    public int entryBytesMax() {
      return ENTRY_BYTES_MAX;
    }

    @Override
    public String leader() {
      return "n1";
    }

    @Override
    public Status status() {
      return new Status("n1", 0, Set.of("n1"), 0, 0);
    }

    @Override
    public Set<String> silent(Duration since) {
      return Set.of();
    }

    @Override
    public void requestCheckpoint() {}

    @Override
    public void setMembers(List<String> voters) {
      throw new UnsupportedOperationException("There is one member");
    }

    @Override
    public void transferLeadership(String to) {
      throw new UnsupportedOperationException("There is one member");
    }

    @Override
    public void close() {}
  }

  private final SubscriptionFilter queue = SubscriptionFilter.parse("$queue/q/" + NAME);

  @AutoClose
  private final Store store =
      Store.ofCluster(
          "n1", new HeapTables(), replica -> new SmallLog(replica, new AtomicLong()), _ -> {});

  LongListsTest() throws MalformedPacket, InterruptedException {
    store.start(StoreLimits.defaults(), new LateEffects());
  }

  private List<Command> tooLong() {
    List<String> names = nCopies(COUNT, NAME);
    List<Message> messages = nCopies(COUNT, MESSAGE);
    List<Command.WantedStream> streams =
        nCopies(COUNT, new Command.WantedStream(NAME, 1, "t", List.of()));
    var setAside =
        new SetAsideMessage(
            0, 0, NAME, SetAsideMessage.Origin.UNKNOWN, MESSAGE, SetAsideMessage.NO_STATE);
    long[] sequences = new long[ENTRY_BYTES_MAX];
    return List.of(
        new Command.Disown("n2", 1, names),
        new Command.ReleaseSessionsOf(names),
        new Command.Subscribe(
            "c", 1, nCopies(COUNT, new StoredSubscription(queue, 1, false, false, 0, 0))),
        new Command.Unsubscribe("c", 1, nCopies(COUNT, queue)),
        new Command.Withdraw("c", nCopies(COUNT, queue)),
        new Command.DropExclusive("c", "n1", names),
        new Command.Append(MESSAGE, null, 0, 0, nCopies(COUNT, new Command.Served(queue, "n1"))),
        new Command.AssignShared(queue, 1, nCopies(COUNT, new Command.Assignment(1, NAME, 0))),
        new Command.RemoveShared(queue, 1, sequences),
        new Command.PutBack(queue, messages),
        new Command.Acknowledge("c", 1, sequences),
        new Command.ReturnShared("c", 1, sequences),
        new Command.PutUser("u", "hash", names, false),
        new Command.ChangeUser("u", null, null, names),
        new Command.Together(nCopies(COUNT, new Command.DropUser(NAME))),
        new Command.WantStreams("n1", streams),
        new Command.WantFeatureStreams("$f/", "n1", streams),
        new Command.SetAside("sink/s", "", nCopies(COUNT, setAside), null),
        new Command.SettleSetAside("sink/s", -1, 0, sequences, List.of(), List.of()),
        new Command.Republish(0, new Command.Followed(1, "f", 1, 0, 0, 0), messages),
        new Command.WantReplayStreams("n1", streams),
        new Command.TrimReplayStreams(1, nCopies(ENTRY_BYTES_MAX, new Command.Cutoff(1, 1))),
        new Command.AdvanceReplay(
            "c",
            1,
            queue,
            nCopies(COUNT, new Command.Replayed(1, MESSAGE)),
            new ReplayPosition(1, 1, 0)));
  }

  private Outcome submit(Command command) throws Exception {
    var outcome = new CompletableFuture<Outcome>();
    Lane lane = store.lane(Runnable::run);
    lane.submit(command, outcome::complete);
    lane.flush();
    return outcome.get(60, TimeUnit.SECONDS);
  }

  @Test
  void every_command_with_a_list_is_tested() {
    List<Class<?>> withList = new ArrayList<>(List.of(Command.class.getPermittedSubclasses()));
    withList.removeIf(
        type ->
            Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .noneMatch(part -> part == List.class || part.isArray()));

    assertThat(tooLong().stream().<Class<?>>map(Command::getClass))
        .containsExactlyInAnyOrderElementsOf(withList);
  }

  @Test
  void a_command_above_the_limit_is_refused_and_the_store_goes_on() throws Exception {
    for (Command command : tooLong()) {
      assertThat(submit(command))
          .as(command.getClass().getSimpleName())
          .isInstanceOfSatisfying(
              Outcome.Refused.class,
              refused -> assertThat(refused.cause()).isEqualTo(DropReason.TOO_LARGE));
    }

    assertThat(submit(new Command.OpenQueue(queue, 1))).isEqualTo(Outcome.DONE);
  }

  @Test
  void the_parts_of_a_put_back_fit_and_only_the_last_part_ends_it() throws Exception {
    submit(new Command.OpenQueue(queue, 1));
    List<Message> messages = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      messages.add(Message.of("job/" + i, new byte[ENTRY_BYTES_MAX / 2], 1, false));
    }
    List<Message> front = new ArrayList<>();
    List<Command.PutBack> parts = Command.PutBack.inParts(queue, messages);

    for (Command.PutBack part : parts) {
      assertThat(submit(part)).isEqualTo(new Outcome.Found(true));
      front.addAll(0, part.messages());
    }

    assertThat(front).isEqualTo(messages);
    assertThat(parts).filteredOn(part -> !part.isContinued()).containsExactly(parts.getLast());
  }
}
