package io.relais.spi;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads records from an external system, and passes them to Relais to be published as MQTT
/// messages.
///
/// For at-least-once delivery, acknowledge records to the external system only after
/// [Context#publish] has returned.
///
/// # Lifecycle
///
/// For each entry of `telemetry.sources`, Relais creates a source with [Settings#open] and calls
/// [#run]. Every run gets a new source from `open`. There is no `close` method, so `run` must
/// release its resources before it returns or throws.
///
/// A source keeps running across a configuration change if its entry and `limits.payload-bytes`
/// stay equal. Otherwise, and at shutdown, [Context#isActive] becomes false. A source that has
/// called [Context#onConnected] then has three seconds to finish before Relais interrupts its
/// thread. Any other source is interrupted immediately.
///
/// In a cluster, a source runs only on the leader. When the leader changes, `isActive` becomes
/// false on the old leader, without an interrupt, and the new leader starts a run.
///
/// # Threads
///
/// Each entry has a dedicated thread, which calls `open` and `run`. There is no time limit, and
/// `run` may block, but it must check [Context#isActive] at least once per second.
///
/// # Failures
///
/// - If `run` throws an [IOException], Relais raises the `source-failing` alarm with the
///   exception's message, and starts a new run. The delay starts at up to 250 ms, and doubles with
///   each failure to at most 30 seconds. It starts over after a run that was connected for five
///   seconds.
/// - An unchecked exception from `open` or `run` is retried in the same way, and also counts as a
///   [plugin failure][Plugin].
/// - An [InterruptedException] ends the source's thread without a retry. Throw it only if Relais
///   has interrupted the thread.
/// - If `run` returns while the source is still active, Relais starts a new run after 100 ms.
@FunctionalInterface
public interface Source {
  /// The settings of an entry in `telemetry.sources`, other than `type`, `to`, `qos` and `retain`.
  /// Implement this interface with a record, and list the record in an [Extension].
  ///
  /// Relais compares settings with `equals` to decide whether a running source can continue after a
  /// configuration change.
  interface Settings {
    /// Returns a description of the external system for operators, such as a URL. It must not
    /// contain secrets. Any thread may call this method.
    ///
    /// A [saved position][Context#position] is valid only as long as the address stays the same.
    String address();

    /// Creates a source for one run. This method must not block or connect: connect in [Source#run]
    /// instead.
    Source open();
  }

  /// Lets a running source publish records and report its state. Only Relais implements this
  /// interface. A context is valid for one run, and is meant to be used by the source's thread.
  interface Context {
    /// Returns the name of the source's entry in `telemetry.sources`.
    String name();

    /// Returns whether the source should keep running. Check this at least once per second, and
    /// return from [Source#run] when it is false.
    boolean isActive();

    /// Reports that the source is connected and working, which operators see in its status. Call
    /// this method in each run. The `source-failing` alarm of an earlier run ends only after the
    /// source has been connected for five seconds.
    void onConnected();

    /// Returns whether [#onConnected] has been called in this run or an earlier run on this node. A
    /// restart of the node or a change of the source's entry resets the result.
    boolean hasConnected();

    /// Returns the maximum payload size in bytes (`limits.payload-bytes`). [#publish] rejects
    /// records with larger payloads.
    int payloadBytesMax();

    /// Publishes records as MQTT messages, with the topic, QoS and retain flag of the source's
    /// entry. Blocks until the broker has handled each message as its QoS requires. Acknowledge the
    /// records to the external system only after this method returns.
    ///
    /// While the store is full, this method keeps blocking and retries once per second. It rejects
    /// a record permanently if the payload is too large, if no valid topic can be built for it, or
    /// if it would loop back to the rule that it came from. Relais counts rejected records itself.
    ///
    /// @param records The records to publish.
    /// @return The indexes in `records` of the records that Relais will never accept.
    /// @throws IOException If the source is stopped while it waits for the store. Some of the
    ///   records may have been published.
    /// @throws InterruptedException If the thread is interrupted.
    BitSet publish(List<SourceRecord> records) throws IOException, InterruptedException;

    /// Counts a record that the source itself discards, for example because it cannot decode the
    /// record. Relais raises the `messages-rejected` alarm.
    ///
    /// @param reason A short sentence for operators, without secrets.
    void onRejected(String reason);

    /// Counts records that the external system deleted before the source could read them. They are
    /// reported like [rejected records][#onRejected].
    ///
    /// @param records The number of lost records.
    /// @param reason A short sentence for operators, without secrets.
    default void onLost(long records, String reason) {
      for (long i = 0; i < records; i++) {
        onRejected(reason);
      }
    }

    /// Returns the position that [#savePosition] last stored for this entry name and
    /// [address][Settings#address].
    ///
    /// @return The position, or null if none is stored.
    default @Nullable String position() {
      return null;
    }

    /// Stores the read position, for external systems that do not track their readers' progress.
    /// The position survives a restart and a change of the leader, and is deleted when the source's
    /// entry is removed.
    ///
    /// This method waits only until the previous position is stored, so a crash can lose the most
    /// recent position.
    ///
    /// @param position A short string in a format of your choice.
    /// @throws IOException If the previous position could not be stored, or if this context cannot
    ///   store positions.
    /// @throws InterruptedException If the thread is interrupted.
    default void savePosition(String position) throws IOException, InterruptedException {
      throw new IOException("This context cannot store a position");
    }
  }

  /// Connects to the external system, and publishes its records as long as [Context#isActive]
  /// returns true.
  ///
  /// @param context The context of this run.
  /// @throws IOException If the connection fails. Operators see the message, and Relais starts a
  ///   new run after a delay.
  /// @throws InterruptedException If Relais interrupts the thread to stop the source.
  void run(Context context) throws IOException, InterruptedException;
}
