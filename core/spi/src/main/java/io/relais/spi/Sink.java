package io.relais.spi;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A place that the points or messages of data rules go to. Relais keeps the backlog, makes the
/// batches, and tries again after a failure. So each one arrives at least once.
///
/// It gets one call at a time, which is interrupted when the sink must stop.
public interface Sink extends AutoCloseable {
  /// The keys of an entry in `telemetry.sinks`. While they stay equal, a running sink continues.
  interface Settings {
    /// Where the data goes, for operators. It must contain no secret.
    String address();

    /// Must not wait or connect: that is the job of the first write.
    Sink open();

    /// Checks the address and the credentials without writing. It may wait.
    ///
    /// @return a sentence about what has answered
    /// @throws IOException with what is wrong
    default String test() throws IOException, InterruptedException {
      return "This type of sink has no test";
    }

    /// The named levels that the filter of each rule for this sink must have.
    default List<String> levels() {
      return List.of();
    }
  }

  /// Is told about points that a sink will never accept, or only in part.
  interface Rejections {
    /// @param reason a short sentence without secrets
    void add(int points, String reason);

    /// The destination has refused a message, or one point of it. If it refuses all of a batch, the
    /// fault may be its own, like a wrong permission. So the batch then waits until it takes a
    /// later message.
    default void refuse(Batch.Entry message, String reason) {
      add(1, reason);
    }

    /// The same for one of [Batch#points].
    default void refuse(Point point, String reason) {
      add(1, reason);
    }
  }

  /// The destination has said when to try again, as with the header `Retry-After`.
  final class TryLater extends IOException {
    private static final Duration PAUSE_MAX = Duration.ofHours(1);

    private final Duration pause;

    /// @param pause Relais waits at least this long, or for an hour if it is longer
    public TryLater(String message, Duration pause) {
      super(message);
      this.pause = pause.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : pause;
    }

    public Duration pause() {
      return pause;
    }
  }

  /// Returns when the destination has stored all points, except those that it has rejected.
  ///
  /// @throws IOException if another attempt may succeed. The points then come again, perhaps
  ///   together with later ones. Operators see the message. See also [TryLater]
  void write(Batch batch, Rejections rejections) throws IOException, InterruptedException;

  /// If not, the sink gets all messages as they are, and each one counts as a point.
  default boolean needsPoints() {
    return true;
  }

  /// The offset up to which the destination itself knows that it has a stream; 0: it does not know.
  default long offset(String measurement, long stream) throws IOException {
    return 0;
  }

  /// Does work that is due. Called several times a second, also if there are no points.
  default void maintain() throws IOException {}

  @Override
  default void close() {}
}
