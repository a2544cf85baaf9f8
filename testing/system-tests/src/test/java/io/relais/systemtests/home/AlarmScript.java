package io.relais.systemtests.home;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/// Random rounds of readings and disturbances, with the notifications that the manual promises.
///
/// A probe sends at most one reading per round, because Relais combines changes that follow each
/// other within a second. A probe's alarm changes at most [#CHANGES_MAX] times, which avoids the
/// delay for flapping alarms, and keeps the two probes of a channel within its burst.
final class AlarmScript {
  private static final int CHANGES_MAX = 4;
  private static final int LIMIT = 20;

  static final List<Rule> RULES =
      List.of(
          new Rule("cellar", "history", 0, 0),
          new Rule("freezer", "history", 5, 0),
          new Rule("boiler", "history", 5, 1),
          new Rule("tank", "web", 0, 0),
          new Rule("fridge", "web", 5, 0),
          new Rule("oven", "web", 5, 1));

  enum Disturbance {
    NONE,
    KILL_AFTER_READING,
    KILL_AFTER_NOTIFICATION,
    RESTART,
    LEADER_TRANSFER,
    EDIT,
    CLOCK_BACK,
    CLOCK_FORWARD;

    boolean isKill() {
      return this == KILL_AFTER_READING || this == KILL_AFTER_NOTIFICATION;
    }
  }

  /// A data rule with one condition and one channel, which have the rule's name.
  record Rule(String name, String destination, int hysteresis, int durationSeconds) {
    /// @param channels a JSON list without its brackets
    String definition(String channels) {
      return """
      {'filter': '%s/{probe}', 'to': ['%s'],
       'alarms': [{'name': '%s', 'field': 'value', 'above': %d, 'hysteresis': %d,
                   'durationSeconds': %d, 'channels': [%s]}]}
      """
          .formatted(name, destination, name, LIMIT, hysteresis, durationSeconds, channels);
    }
  }

  /// @param node selects the node of a cluster that receives the readings
  /// @param readings the payload for each topic
  /// @param active the titles of the alarms that are active after this round
  record Round(
      Disturbance disturbance,
      int node,
      Map<String, String> readings,
      List<String> notifications,
      List<String> active) {}

  private static final class Probe {
    final Rule rule;
    final String name;
    int changes;

    Probe(Rule rule, String name) {
      this.rule = rule;
      this.name = name;
    }

    boolean isActive() {
      return changes % 2 == 1;
    }

    String title() {
      return "%s (%s)".formatted(rule.name, name);
    }

    String topic() {
      return rule.name + "/" + name;
    }
  }

  private final Random random;
  private final List<Probe> probes =
      RULES.stream()
          .flatMap(rule -> Stream.of(new Probe(rule, "a"), new Probe(rule, "b")))
          .toList();
  private Map<String, String> readings = new LinkedHashMap<>(); // of the current round
  private List<String> notifications = new ArrayList<>(); // of the current round

  private AlarmScript(long seed) {
    random = new Random(seed);
  }

  /// The first round raises an alarm of each rule, and the last round ends all alarms. In between,
  /// every kind of disturbance occurs, in a random order.
  static List<Round> rounds(long seed) {
    return new AlarmScript(seed).generate();
  }

  private List<Round> generate() {
    List<Disturbance> disturbances = new ArrayList<>(List.of(Disturbance.values()));
    disturbances.set(Disturbance.NONE.ordinal(), Disturbance.KILL_AFTER_READING);
    Collections.shuffle(disturbances, random);

    List<Round> rounds = new ArrayList<>();
    probes.forEach(probe -> send(probe, probe.name.equals("a") ? high() : normal()));
    rounds.add(endRound(Disturbance.NONE));
    for (Disturbance disturbance : disturbances) {
      probes.forEach(this::sendRandom);
      rounds.add(endRound(disturbance));
    }
    probes.forEach(probe -> send(probe, normal()));
    rounds.add(endRound(Disturbance.NONE));
    return rounds;
  }

  private void sendRandom(Probe probe) {
    switch (random.nextInt(probe.isActive() ? 7 : 4)) {
      case 0 -> send(probe, normal());
      case 1, 2 -> send(probe, probe.changes < CHANGES_MAX ? high() : normal());
      case 3, 4 -> send(probe, LIMIT - random.nextInt(5)); // within the hysteresis
      case 5 -> readings.put(probe.topic(), "Out of range");
      default -> {} // the probe skips this round
    }
  }

  private int normal() {
    return random.nextInt(LIMIT - 5);
  }

  private int high() {
    return LIMIT + 1 + random.nextInt(50);
  }

  private void send(Probe probe, int value) {
    readings.put(probe.topic(), String.valueOf(value));
    if (probe.isActive() && value <= LIMIT - probe.rule.hysteresis) {
      probe.changes++;
      notifications.add(probe.title() + ": back to normal");
    } else if (!probe.isActive() && value > LIMIT) {
      probe.changes++;
      notifications.add(
          probe.title() + ": " + value + (probe.rule.durationSeconds == 0 ? "" : " for 1 second"));
    }
  }

  private Round endRound(Disturbance disturbance) {
    List<String> active = probes.stream().filter(Probe::isActive).map(Probe::title).toList();
    var round = new Round(disturbance, random.nextInt(3), readings, notifications, active);
    readings = new LinkedHashMap<>();
    notifications = new ArrayList<>();
    return round;
  }
}
