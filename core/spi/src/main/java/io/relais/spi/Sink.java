package io.relais.spi;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Writes MQTT messages, or the time series [points][Point] extracted from them, to an external
/// destination, such as a database. Operators configure *data rules*, which select messages by
/// topic, convert them to points, and name the sinks that receive them.
///
/// Relais stores the messages that a sink has not written yet (its *backlog*), builds the batches
/// and retries after failures, so a sink only has to implement [#write]. Delivery is at least once:
/// a message can arrive again after a failure, a restart or a change of the leader, which is the
/// cluster node that writes to sinks. To detect duplicates, use [Batch#stream] together with
/// [Batch.Entry#offset].
///
/// # Lifecycle
///
/// Relais creates a sink with [Settings#open] for each entry of `telemetry.sinks`. One sink
/// receives the batches of all data rules that name the entry as a destination. For each rule,
/// Relais first calls [#offset], and then [#write] for each batch. It calls [#maintain] between
/// batches.
///
/// A sink keeps running across a configuration change if its entry is unchanged. Otherwise, Relais
/// closes the sink and opens a new one, which continues with the same backlog. The new sink can
/// start before the old one has finished closing. When the entry is removed or the node shuts down,
/// Relais interrupts the current call and calls [#close]. After a shutdown, unwritten messages stay
/// in the backlog for the next start.
///
/// In a cluster, every node opens the sink and calls [#maintain], but only the leader calls
/// [#offset] and [#write].
///
/// # Threads
///
/// Relais makes one call at a time, so a sink needs no locking. Successive calls can run on
/// different threads, but never on an event loop. A call may block for up to one minute, after
/// which Relais interrupts it. Relais does not wait for an interrupted call to return, so [#close]
/// can run concurrently with that call.
///
/// # Failures
///
/// While a sink fails, its messages stay in the backlog. When the backlog is full, Relais refuses
/// the publishers of its topics, unless `telemetry.backlog-age` or `telemetry.backlog-bytes` lets
/// it delete the oldest messages.
///
/// - If [#write] or [#offset] throws an [IOException], Relais retries with the same sink. The first
///   retry comes within 250 ms, and the delay doubles with each failure, up to 30 seconds. A
///   [TryLater] can request a longer delay. If the failures last for ten seconds, Relais raises the
///   `sink-failing` alarm with the exception's message.
/// - Any other exception, or a timeout, also counts as a [plugin failure][Plugin]. Relais closes
///   the sink, and retries in the same way with a new sink.
/// - Data that the destination refuses must be reported to [Rejections]. If the sink throws
///   instead, Relais keeps retrying, and the rule's later messages wait.
public interface Sink extends AutoCloseable {
  /// The settings of a sink, which operators write as an entry of `telemetry.sinks` in the
  /// configuration. Relais itself handles the entry's `type`, `batch-points` and `batch-time`, so
  /// do not declare them. Implement this interface with a record, and list the record in an
  /// [Extension].
  ///
  /// Relais compares settings with `equals` to decide whether a running sink can continue after a
  /// configuration change. Any thread may call the methods of this interface, even while the sink
  /// is writing.
  interface Settings {
    /// Returns a description of the destination for operators, such as a URL. It must not contain
    /// secrets.
    String address();

    /// Creates a sink. This method must not block or connect to the destination: connect in the
    /// first [Sink#write] instead. Relais can call it several times, for example to replace a sink
    /// that has failed. If this method throws or returns null, the node still starts, and Relais
    /// calls the method again after a delay.
    ///
    /// @return A new sink.
    Sink open();

    /// Checks the address and the credentials without writing any data. Relais calls this method
    /// when an operator tests the sink. It may block for up to one minute. The default
    /// implementation reports that this type of sink has no test.
    ///
    /// @return A sentence for the operator that describes the server that responded.
    /// @throws IOException If the check fails. The operator sees the message.
    /// @throws InterruptedException If the thread is interrupted.
    default String test() throws IOException, InterruptedException {
      return "This type of sink has no test";
    }

    /// Returns the names of the topic levels whose values this sink reads with [Batch.Entry#level].
    /// Operators name a level with a wildcard in braces, such as `site` in the topic filter
    /// `plant/{site}/#`. The configuration is invalid if messages are sent to this sink by a [data
    /// rule][Batch] whose filter lacks one of these names. The default is an empty list.
    default List<String> levels() {
      return List.of();
    }
  }

  /// Collects the points of a batch that the destination has refused, or has stored only in part.
  /// Relais counts them as rejected, and raises the `points-rejected` alarm.
  ///
  /// Relais passes an instance to [Sink#write]. The instance is not thread-safe, and is valid only
  /// during that call. If the call throws, Relais discards what was reported.
  interface Rejections {
    /// Reports how many points the destination did not store, without identifying them. Relais
    /// counts them as rejected, and does not retry them. If you know which points were not stored,
    /// use one of the `refuse` methods instead.
    ///
    /// @param points The number of points.
    /// @param reason A short sentence for operators, without secrets.
    void add(int points, String reason);

    /// Reports that the destination refused a message, or one of its points. Each call adds one to
    /// the count of rejected points.
    ///
    /// If the destination accepted other points of the batch, Relais sets the refused message aside
    /// in its store, and passes it to the sink again [later][Batch#isSetAside]. If the destination
    /// refused the whole batch, the cause may lie with the destination rather than the data, for
    /// example a missing permission. Relais then keeps the batch, retries it, and also sends later
    /// messages. It sets the refused messages aside only after the destination has accepted a later
    /// message, which shows that the destination works.
    ///
    /// @param message An entry of the current batch.
    /// @param reason A short sentence for operators, without secrets.
    default void refuse(Batch.Entry message, String reason) {
      add(1, reason);
    }

    /// Reports that the destination refused a point, with the same effect as
    /// [#refuse(Batch.Entry,String)], except that a retry omits the message's other points.
    ///
    /// @param point An element of the current batch's [Batch#points]. It must be the same object,
    ///   not an equal copy.
    /// @param reason A short sentence for operators, without secrets.
    default void refuse(Point point, String reason) {
      add(1, reason);
    }
  }

  /// Signals that the destination has asked for a delay before the next attempt, for example with
  /// the HTTP header `Retry-After`. Relais handles it like any other [IOException], except that it
  /// waits, and does not make the next batch smaller. The delay applies to [Sink#write] and
  /// [Sink#offset], but not to [Sink#maintain].
  final class TryLater extends IOException {
    private static final Duration PAUSE_MAX = Duration.ofHours(1);

    private final Duration pause;

    /// Creates the exception.
    ///
    /// @param message What went wrong, for operators.
    /// @param pause The minimum delay before the next attempt. A delay of more than one hour is
    ///   reduced to one hour.
    public TryLater(String message, Duration pause) {
      super(message);
      this.pause = pause.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : pause;
    }

    /// Returns the minimum delay before the next attempt, which is at most one hour.
    public Duration pause() {
      return pause;
    }
  }

  /// Writes a batch to the destination. Return only when the destination has stored all points,
  /// except those reported to `rejections`, because Relais then considers the batch delivered, and
  /// does not pass it to the sink again.
  ///
  /// @param batch The messages and points to write. The batch can be empty, for example if none of
  ///   its messages could be parsed.
  /// @param rejections Receives the points that the destination has refused.
  /// @throws IOException If another attempt may succeed. Relais passes the same points again, but
  ///   the batches can be smaller or include later points. Operators see the exception's message.
  ///   Throw a [TryLater] to request a delay.
  /// @throws InterruptedException If Relais interrupts the call, because the sink must stop or has
  ///   timed out.
  void write(Batch batch, Rejections rejections) throws IOException, InterruptedException;

  /// Returns whether this sink needs the time series [points][Point] that Relais extracts from
  /// message payloads. The default is true. Relais calls this method once, after it has opened the
  /// sink.
  ///
  /// If the result is false, the sink gets the messages unchanged in [Batch#entries], without
  /// points. Wherever Relais counts points, each message then counts as one point.
  default boolean needsPoints() {
    return true;
  }

  /// Returns the offset at which Relais should resume writing a data rule's messages to this sink.
  /// Each data rule records its messages in a log called a [stream][Batch#stream]. An offset is the
  /// sequence number of a message in that stream.
  ///
  /// Relais calls this method before it writes the first batch of a rule, and again after a failed
  /// write. Relais skips the messages below the returned offset, because the destination already
  /// has them.
  ///
  /// To avoid duplicates, store [Batch#nextOffset] in the same transaction as the data, and return
  /// it here. Report a batch's refusals before you commit that transaction. After a failure, Relais
  /// then repeats such a batch instead of skipping it. The default implementation returns 0.
  ///
  /// @param measurement The name of the data rule, as in [Batch#measurement].
  /// @param stream The ID of the rule's stream, as in [Batch#stream].
  /// @return The offset after the last stored message, or 0 if the destination does not know it. An
  ///   offset beyond the end of the stream skips only the messages that are already recorded.
  /// @throws IOException If the offset cannot be read. Relais retries as after a failed write.
  default long offset(String measurement, long stream) throws IOException {
    return 0;
  }

  /// Performs periodic work, such as closing an idle connection. Relais calls this method several
  /// times per second, even if there is nothing to write. The default implementation does nothing.
  ///
  /// @throws IOException If the work fails. Relais calls this method again after a growing delay,
  ///   and continues to write batches. Lasting failures raise the `sink-failing` alarm. After any
  ///   other exception, or a timeout, Relais also replaces the sink with a new one.
  default void maintain() throws IOException {}

  /// Releases the sink's resources. Relais waits up to five seconds for this method, and does not
  /// use the sink afterwards. The default implementation does nothing.
  @Override
  default void close() {}
}
