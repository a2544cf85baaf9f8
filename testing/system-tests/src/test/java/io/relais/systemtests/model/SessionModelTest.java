package io.relais.systemtests.model;

import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.model.SessionModel.Message;
import io.relais.testkit.BrokerUnderTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs random sequences of actions (histories) by a few clients against the broker, and checks
/// each session against [SessionModel].
///
/// `-Drelais.seed=N` starts with the history whose seed a failure reported, and
/// `-Drelais.histories=N` sets the number of histories.
@Tag("faults")
class SessionModelTest {
  private static final int HISTORIES = Integer.getInteger("relais.histories", 300);
  private static final int STEPS = 60;
  private static final int ADRIFT_MAX = 8;
  private static final List<String> TOPICS = List.of("a", "b", "c/1", "c/2");
  private static final List<String> FILTERS = List.of("a", "b", "c/#");

  @Test
  void every_session_matches_its_model_over_random_histories() {
    long first = Long.getLong("relais.seed", 1);

    try (BrokerUnderTest broker = BrokerUnderTest.start()) {
      for (int i = 0; i < HISTORIES; i++) {
        new History(first + i, broker).run();
      }
    }
  }

  /// One random sequence of client actions. Its seed determines everything except the timing.
  private static final class History {
    private final long seed;
    private final Random random;
    private final String root;
    private final List<Participant> participants = new ArrayList<>();

    /// The most recently published messages, which a new subscription may still receive. MQTT
    /// defines no order between clients, so the broker may handle a later SUBSCRIBE before it
    /// routes an earlier message. This can happen if the message came from a broken connection, or
    /// is still passing between event loops.
    private final List<Message> adrift = new ArrayList<>();

    private final List<String> steps = new ArrayList<>();

    History(long seed, BrokerUnderTest broker) {
      this.seed = seed;
      this.random = new Random(seed);
      this.root = "m" + Long.toString(seed & 0xFFFFFFFFFL, 36) + "x" + (System.nanoTime() & 0xFFFF);
      int count = 3 + random.nextInt(2);
      for (int i = 0; i < count; i++) {
        ProtocolVersion version =
            ProtocolVersion.values()[random.nextInt(ProtocolVersion.values().length)];
        participants.add(new Participant(root + "p" + i, version, broker, random));
      }
    }

    void run() {
      try {
        for (int i = 0; i < STEPS; i++) {
          step();
        }
        finish();
      } catch (AssertionError | ConditionTimeoutException e) {
        StringBuilder conversations = new StringBuilder();
        for (Participant participant : participants) {
          conversations.append(participant.conversation()).append("\n\n");
        }
        throw new AssertionError(
            "%s%nreplay it with -Drelais.seed=%d; its steps:%n%s%nthe conversations:%n%s"
                .formatted(e.getMessage(), seed, String.join("\n", steps), conversations),
            e);
      } finally {
        participants.forEach(Participant::close);
      }
    }

    private void step() {
      int index = random.nextInt(participants.size());
      Participant participant = participants.get(index);
      if (!participant.isConnected()) {
        connect(index);
        return;
      }
      String topic = root + "/" + TOPICS.get(random.nextInt(TOPICS.size()));
      String filter = root + "/" + FILTERS.get(random.nextInt(FILTERS.size()));
      int qos = random.nextInt(3);
      int choice = random.nextInt(20);
      if (choice < 9) {
        note(index, "publishes q" + qos + " to " + topic);
        Message message = participant.next(topic, qos);
        published(message, true);
        participant.publish(message);
      } else if (choice < 12) {
        note(index, "subscribes to " + filter + " q" + qos);
        participant.subscribe(filter, qos, adrift);
      } else if (choice < 13) {
        note(index, "unsubscribes from " + filter);
        participant.unsubscribe(filter);
      } else if (choice < 16) {
        note(index, "takes in what came");
        participant.pump();
      } else if (choice < 17) {
        note(index, "publishes q1 or q2 to " + topic + " and is cut off");
        Message message = participant.next(topic, 1 + random.nextInt(2));
        published(message, false);
        participant.publishAndLose(message);
      } else if (choice < 18) {
        connect(index);
      } else {
        boolean orderly = random.nextBoolean();
        note(index, orderly ? "disconnects" : "is cut off");
        participant.end(orderly);
      }
    }

    private void connect(int index) {
      boolean lasting = random.nextInt(4) > 0;
      boolean clean = !lasting || random.nextInt(6) == 0;
      connect(index, clean, lasting);
    }

    private void connect(int index, boolean clean, boolean lasting) {
      Participant participant = participants.get(index);
      note(index, "connects" + (clean ? ", clean" : "") + (lasting ? ", lasting" : ""));
      Message again = participant.connect(clean, lasting);
      if (again != null) {
        note(index, "sends again " + again);
        for (Participant other : participants) {
          SessionModel session = other.session();
          if (session != null) {
            session.publishedAgain(again, other.isConnected());
          }
        }
        participant.resend();
      }
    }

    private void published(Message message, boolean sure) {
      if (adrift.size() == ADRIFT_MAX) {
        adrift.removeFirst();
      }
      adrift.addLast(message);
      for (Participant other : participants) {
        SessionModel session = other.session();
        if (session != null) {
          session.published(message, sure, other.isConnected());
        }
      }
    }

    /// Reconnects all clients, which acknowledge everything and receive their missing messages. A
    /// final message from each client then proves that nothing else was in flight.
    private void finish() {
      for (int i = 0; i < participants.size(); i++) {
        Participant participant = participants.get(i);
        participant.ackAll();
        connect(i, false, true);
      }
      settle();
      for (int i = 0; i < participants.size(); i++) {
        note(i, "subscribes to the end");
        participants.get(i).subscribe(root + "/end", 2, adrift);
      }
      for (int i = 0; i < participants.size(); i++) {
        note(i, "publishes the end");
        Message message = participants.get(i).next(root + "/end", 2);
        published(message, true);
        participants.get(i).publish(message);
      }
      settle();
      for (Participant participant : participants) {
        participant.end(true);
        participant.connect(true, false);
      }
    }

    private void settle() {
      Awaitility.await("all that must arrive")
          .atMost(Duration.ofSeconds(10))
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(2))
          .pollInSameThread()
          .untilAsserted(
              () -> {
                for (Participant participant : participants) {
                  participant.pump();
                  SessionModel session = participant.session();
                  if (session != null && !session.missing().isEmpty()) {
                    throw new AssertionError("missing: " + session.missing());
                  }
                }
              });
    }

    private void note(int index, String action) {
      steps.add(steps.size() + ". " + index + " " + action);
    }
  }
}
