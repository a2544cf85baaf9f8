package io.relais.cluster.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.ordering.Requests.Request;
import io.relais.cluster.ordering.Requests.Submission;
import io.relais.cluster.state.NodeState;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.table.HeapTables;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
  private static final Message MESSAGE = Message.of("a", new byte[1], 1, false);

  private final DiskSpace space = new DiskSpace(new HeapTables(), 0, () -> 0);
  private final Intake intake =
      new Intake(space, new NodeState(new HeapTables(), Clock.SYSTEM).state.admission());

  @Test
  void no_message_of_a_series_overtakes_a_refused_one() {
    var series = new Lane.Series();
    assertThat(intake.admits(message(series), false)).isTrue();
    assertThat(intake.admits(message(series), true)).isFalse();

    assertThat(intake.admits(message(series), false)).isFalse();
    assertThat(intake.admits(message(new Lane.Series()), false)).isTrue();
    assertThat(intake.admits(message(null), false)).isTrue();
  }

  @Test
  void no_message_of_a_series_overtakes_one_that_a_full_queue_has_refused() {
    var series = new Lane.Series();
    var full = new Outcome.Refused(ReasonCode.QUOTA_EXCEEDED, DropReason.QUEUE_FULL, "full");
    message(series).onApplied(full);

    Submission next = message(series);

    assertThat(intake.admits(next, false)).isFalse();
    assertThat(next.outcome).isEqualTo(full);
  }

  @Test
  void messages_that_return_to_their_queue_count_but_are_accepted_on_a_full_disk()
      throws MalformedPacket {
    Submission putBack =
        submit(new Command.PutBack(SubscriptionFilter.parse("$share/g/a"), List.of(MESSAGE)), null);

    assertThat(putBack.bytes()).isEqualTo(MESSAGE.bytes());
    assertThat(space.hasRoomFor(putBack, true)).isTrue();
  }

  @Test
  void the_capacity_is_logged_when_it_differs_by_a_sixteenth_of_the_room() {
    assertThat(space.isWorthLogging(100 << 20, Long.MAX_VALUE)).isTrue();
    assertThat(space.isWorthLogging(100 << 20, 105 << 20)).isFalse();
    assertThat(space.isWorthLogging(100 << 20, 107 << 20)).isTrue();
    assertThat(space.isWorthLogging(107 << 20, 100 << 20)).isTrue();
  }

  private static Submission message(Lane.@Nullable Series series) {
    return submit(new Command.Append(MESSAGE, null, 0, 0, List.of()), series);
  }

  private static Submission submit(Command command, Lane.@Nullable Series series) {
    var requests = new Requests();
    Lane lane = requests.lane(Runnable::run);
    lane.submit(command, series, _ -> {}, _ -> {});
    lane.flush();
    List<Request> arrived = new ArrayList<>();
    requests.gather(arrived, Long.MAX_VALUE);
    return (Submission) arrived.getFirst();
  }
}
