package io.relais.features.telemetry.proposal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Writes the readings of three devices in random structures with random keys. The proposed rule
/// must store each reading once, at its time, with one series for each device.
class RandomBatchesTest {
  private static final long START_MILLIS = 1_772_366_400_000L;
  private static final int DEVICES = 3;

  private final Random random = new Random(Long.getLong("relais.seed", 1));

  /// One measured value of a device. The value is unique, so the test can recognize it in a stored
  /// point.
  private record Reading(int device, long millis, double value) {}

  @Test
  void a_proposed_rule_drops_no_reading_and_keeps_one_series_for_each_device() throws Unreadable {
    for (int round = 0; round < 300; round++) {
      var structure = new Structure();
      List<List<Reading>> batches = batches(structure.hasDevicesOutside && random.nextBoolean());
      List<String> payloads = batches.stream().map(structure::payload).toList();
      List<Arrival> messages =
          payloads.stream()
              .map(payload -> Arrival.now("batches", payload.getBytes(UTF_8), null, _ -> ""))
              .toList();

      Rule rule =
          RuleProposal.of(
              messages, "", null, List.of(), new NoLibraries(), new Questions(Map.of()));

      List<Point> points = new ArrayList<>();
      for (Arrival message : messages) {
        points.addAll(
            new PointReader(rule)
                .read(message.topic(), message.message().payload(), message.nanos()));
      }
      check(batches.stream().flatMap(List::stream).toList(), points, payloads + " " + rule);
    }
  }

  private static void check(List<Reading> readings, List<Point> points, String description) {
    Map<Integer, Set<Map<String, String>>> series = new HashMap<>();
    for (Reading reading : readings) {
      List<Point> stored =
          points.stream()
              .filter(point -> point.fields().stream().anyMatch(f -> f.number() == reading.value))
              .toList();
      assertThat(stored)
          .as(description)
          .map(Point::timeNanos)
          .containsExactly(TimeUnit.MILLISECONDS.toNanos(reading.millis));
      series.computeIfAbsent(reading.device, _ -> new HashSet<>()).add(stored.getFirst().tags());
    }
    assertThat(series.values().stream().flatMap(Set::stream))
        .as(description)
        .hasSize(DEVICES)
        .doesNotHaveDuplicates();
    assertThat(
            points.stream()
                .flatMap(point -> point.fields().stream())
                .map(Point.Field::name)
                .distinct())
        .as(description)
        .hasSize(1);
  }

  private List<List<Reading>> batches(boolean hasOneDevicePerMessage) {
    int rounds = 1 + random.nextInt(3);
    int perDevice = 1 + random.nextInt(3);
    long shift = random.nextBoolean() ? 0 : 1_000;
    List<List<Reading>> batches = new ArrayList<>();
    double value = 0.5;
    for (int round = 0; round < rounds; round++) {
      for (int device = 0; device < DEVICES; device++) {
        if (device == 0 || hasOneDevicePerMessage) {
          batches.add(new ArrayList<>());
        }
        for (int i = 0; i < perDevice; i++) {
          long millis = START_MILLIS + 60_000L * (round * perDevice + i) + shift * device;
          batches.getLast().add(new Reading(device, millis, value++));
        }
      }
    }
    return batches;
  }

  /// One random payload structure for messages with several measured values. The values are grouped
  /// by device and by time, in either order, and each grouping is an array or an object.
  private final class Structure {
    final boolean hasDevicesOutside = random.nextInt(4) > 0;
    private final boolean hasDeviceKeys = random.nextBoolean();
    private final boolean hasTimeKeys = random.nextInt(3) == 0;
    private final boolean hasTimeStrings = random.nextBoolean();
    private final String deviceField =
        choose("sn", "deviceId", "kennung", "appareil", "mac", "who");
    private final String timeField = choose("ts", "Time", "wann", "t", "instante");
    private final String valuePath = choose("v", "temp", "values.p", "data.wert");
    private final String innerPath = choose("data", "log", "mesures", "body.rows");
    private final String outerPath = choose("", "", "data", "geraete", "payload.d");

    String payload(List<Reading> batch) {
      Object tree = grouped(batch, hasDevicesOutside, true);
      return Trees.json(outerPath.isEmpty() ? tree : nested(outerPath, tree));
    }

    private Object grouped(List<Reading> readings, boolean byDevice, boolean isOuter) {
      Map<Object, List<Reading>> groups = new LinkedHashMap<>();
      for (Reading reading : readings) {
        Object key = byDevice ? List.of("hall", "roof", "pump").get(reading.device) : time(reading);
        groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(reading);
      }
      Map<String, Object> object = new LinkedHashMap<>();
      List<Object> array = new ArrayList<>();
      groups.forEach(
          (key, group) -> {
            Object inner = isOuter ? grouped(group, !byDevice, false) : group.getFirst().value;
            object.put(key.toString(), isOuter ? inner : nested(valuePath, inner));
            Map<String, Object> element = new LinkedHashMap<>();
            element.put(byDevice ? deviceField : timeField, key);
            element.putAll(nested(isOuter ? innerPath : valuePath, inner));
            array.add(element);
          });
      return (byDevice ? hasDeviceKeys : hasTimeKeys) ? object : array;
    }

    private Object time(Reading reading) {
      return hasTimeStrings ? Instant.ofEpochMilli(reading.millis).toString() : reading.millis;
    }

    private static Map<String, Object> nested(String path, Object value) {
      String[] keys = path.split("\\.", 2);
      return Map.of(keys[0], keys.length == 1 ? value : nested(keys[1], value));
    }

    private String choose(String... choices) {
      return choices[random.nextInt(choices.length)];
    }
  }
}
