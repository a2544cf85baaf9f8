package io.relais.systemtests.home;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.home.AlarmSite.PREVIOUS;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.relais.runtime.FakeHttpServer;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.systemtests.home.AlarmScript.Disturbance;
import io.relais.systemtests.home.AlarmScript.Round;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Gives the same random readings to an undisturbed node, a disturbed node and a disturbed cluster.
/// The three run side by side, because they mostly wait. `-Drelais.previous=PATH/relais` tests
/// another build instead of this one.
@Tag("faults")
class DisturbedAlarmsTest {
  private static final long SEED = Long.getLong("relais.seed", 1);

  @RegisterExtension private final ProcessCluster calmNode = new ProcessCluster();
  @RegisterExtension private final ProcessCluster singleNode = new ProcessCluster();
  @RegisterExtension private final ProcessCluster threeNodes = new ProcessCluster();
  @AutoClose private final FakeHttpServer calmServices = new FakeHttpServer();
  @AutoClose private final FakeHttpServer singleServices = new FakeHttpServer();
  @AutoClose private final FakeHttpServer clusterServices = new FakeHttpServer();

  @Test
  @Tag("release")
  void kills_restarts_edits_clock_steps_and_leader_changes_do_not_change_the_notifications() {
    List<Round> rounds = AlarmScript.rounds(SEED);
    var calm = new Run("undisturbed node", new AlarmSite(calmNode, calmServices, 1), false);
    var single = new Run("disturbed node", new AlarmSite(singleNode, singleServices, 1), true);
    var cluster = new Run("disturbed cluster", new AlarmSite(threeNodes, clusterServices, 3), true);

    List<Future<Map<String, List<String>>>> sent;
    try (var threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
      sent =
          List.of(
              threads.submit(() -> calm.play(rounds)),
              threads.submit(() -> single.play(rounds)),
              threads.submit(() -> cluster.play(rounds)));
    }

    assertAll(
        sent.stream().map(run -> () -> assertThat(run.get()).isEqualTo(sent.getFirst().get())));
  }

  /// @param mayRepeat whether the node was killed while it could be sending this notification
  private record Expected(String text, boolean mayRepeat) {}

  /// Plays the rounds on one site. Only the notifications of one alarm have a defined order, so
  /// they are grouped by the alarm's title.
  private static final class Run {
    private final String name;
    private final AlarmSite site;
    private final boolean isDisturbed;
    private final Map<String, List<Expected>> expected = new TreeMap<>();

    Run(String name, AlarmSite site, boolean isDisturbed) {
      this.name = name;
      this.site = site;
      this.isDisturbed = isDisturbed;
    }

    Map<String, List<String>> play(List<Round> rounds) throws IOException {
      if (isDisturbed) {
        site.fakeClock();
      }
      site.start(PREVIOUS);
      for (AlarmScript.Rule rule : AlarmScript.RULES) {
        site.addChannel(rule.name());
        site.put("rules/" + rule.name(), rule.definition("'" + rule.name() + "'"));
      }
      site.awaitQuiet(); // all nodes must know the rules before the first reading
      var log = new StringBuilder("The %s, with --seed %d".formatted(name, SEED));
      try {
        for (Round round : rounds) {
          Disturbance disturbance = isDisturbed ? round.disturbance() : Disturbance.NONE;
          log.append("\n").append(disturbance).append(" ").append(round.readings());
          playRound(round, disturbance);
          awaitNotifications();
          soon(
              () ->
                  assertThat(site.activeAlarms())
                      .containsExactlyInAnyOrderElementsOf(round.active()));
        }
        site.awaitQuiet();
        awaitNotifications();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(log + "\n" + e.getMessage(), e);
      }
      return received();
    }

    private void playRound(Round round, Disturbance disturbance) throws IOException {
      for (String text : round.notifications()) {
        expected
            .computeIfAbsent(title(text), _ -> new ArrayList<>())
            .add(new Expected(text, disturbance.isKill()));
      }
      switch (disturbance) {
        case NONE -> {}
        // Earlier notifications must have left the queue, so that they have no reason to repeat.
        case KILL_AFTER_READING, KILL_AFTER_NOTIFICATION -> site.awaitQuiet();
        case RESTART -> {
          site.awaitQuiet();
          site.restart(site.leader(), PREVIOUS);
        }
        case LEADER_TRANSFER -> {
          if (site.isCluster()) {
            site.awaitQuiet();
            site.transferLeadership();
          }
        }
        case EDIT -> addChannelToAllRules();
        case CLOCK_BACK -> site.stepClock(Duration.ofHours(-2));
        case CLOCK_FORWARD -> site.stepClock(Duration.ofHours(1));
      }
      String leader = site.leader();
      int before = site.notifications().size();
      site.publish(site.names().get(round.node() % site.names().size()), round.readings());
      if (disturbance == Disturbance.KILL_AFTER_NOTIFICATION && !round.notifications().isEmpty()) {
        await()
            .pollInterval(Duration.ofMillis(2))
            .atMost(TIMEOUT)
            .until(() -> site.notifications().size() > before);
      }
      if (disturbance.isKill()) {
        site.killAndStart(leader);
      }
    }

    private void addChannelToAllRules() {
      site.put("channels/log", "{'type': 'mqtt', 'to': 'alarms'}");
      for (AlarmScript.Rule rule : AlarmScript.RULES) {
        site.put("rules/" + rule.name(), rule.definition("'" + rule.name() + "', 'log'"));
      }
    }

    /// Waits for the expected notifications, and fails as soon as a wrong one arrives.
    private void awaitNotifications() {
      Map<String, List<String>> texts = new TreeMap<>();
      expected.forEach((title, all) -> texts.put(title, all.stream().map(Expected::text).toList()));
      await()
          .pollInSameThread()
          .atMost(TIMEOUT)
          .failFast(
              () ->
                  received()
                      .forEach(
                          (title, got) ->
                              assertThat(texts.getOrDefault(title, List.of()))
                                  .as("the expected notifications, followed by the sent ones")
                                  .startsWith(got.toArray(String[]::new))))
          .untilAsserted(() -> assertThat(received()).containsExactlyInAnyOrderEntriesOf(texts));
    }

    /// Returns the notifications without the one duplicate that a kill permits.
    private Map<String, List<String>> received() {
      Map<String, List<String>> byTitle = new TreeMap<>();
      Map<String, String> repeatable = new HashMap<>();
      for (String text : site.notifications()) {
        String title = title(text);
        if (text.equals(repeatable.remove(title))) {
          continue;
        }
        List<String> earlier = byTitle.computeIfAbsent(title, _ -> new ArrayList<>());
        List<Expected> all = expected.getOrDefault(title, List.of());
        if (earlier.size() < all.size() && all.get(earlier.size()).mayRepeat()) {
          repeatable.put(title, text);
        }
        earlier.add(text);
      }
      return byTitle;
    }

    private static String title(String notification) {
      return notification.split(": ", 2)[0];
    }
  }
}
