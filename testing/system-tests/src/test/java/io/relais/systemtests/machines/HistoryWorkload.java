package io.relais.systemtests.machines;

import static io.relais.systemtests.machines.Scenario.pick;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Work for the history, which runs beside the MQTT [Workload].
///
/// @param points the number of points that each step adds, if it adds any
record HistoryWorkload(Shape shape, int points, List<Step> steps) {
  private static final long BYTES_MAX = 300 << 20;

  /// The form of the points. All shapes are within the documented limits.
  enum Shape {
    NARROW(10, 0, 0),
    WIDE(10, 400, 0),
    LONG(10, 0, 28_000),
    VERY_LONG(3, 0, 60_000),
    MANY(20_000, 0, 0);

    final int series;
    final int extraFields;
    final int textBytes;

    Shape(int series, int extraFields, int textBytes) {
      this.series = series;
      this.extraFields = extraFields;
      this.textBytes = textBytes;
    }

    /// The cost of a point. A field takes much more memory than its text.
    int bytes() {
      return 1_000 + 100 * extraFields + textBytes;
    }
  }

  enum Step {
    /// Writes new points to the database.
    WRITE,
    /// Adds one number to every point of the database.
    MERGE,
    /// Publishes messages for a data rule.
    PUBLISH,
    IMPORT_CSV,
    IMPORT_JSON,
    IMPORT_LINES,
    /// Tries a JSON file whose rows are below a key, which must be refused.
    IMPORT_NESTED,
    QUERY,
    /// Deletes the oldest quarter of the database's points.
    DELETE,
    EXPORT,
    BACKUP
  }

  static HistoryWorkload generate(RandomGenerator random) {
    Shape shape = pick(random, Shape.values());
    List<Step> steps = new ArrayList<>(List.of(Step.WRITE));
    for (int left = 3 + random.nextInt(5); left > 0; left--) {
      steps.add(random.nextInt(5) == 0 ? Step.MERGE : pick(random, Step.values()));
    }
    long adding =
        steps.stream()
            .filter(step -> step.name().matches("WRITE|PUBLISH|IMPORT_(CSV|JSON|LINES)"))
            .count();
    int points =
        Math.min(pick(random, 200, 5_000, 40_000), (int) (BYTES_MAX / adding / shape.bytes()));
    return new HistoryWorkload(shape, points, steps);
  }
}
