package io.relais.spi;

import java.io.IOException;
import java.time.Instant;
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
/// [#run]. One such call is a *run*, and every run gets a new source from `open`. There is no
/// `close` method, so `run` must release its resources before it returns or throws.
///
/// A source keeps running across a configuration change if its entry and `limits.payload-bytes` are
/// unchanged. Otherwise, and at shutdown, [Context#isActive] becomes false. A source that has
/// called [Context#onConnected] then has three seconds to finish before Relais interrupts its
/// thread. Any other source is interrupted immediately. Relais does not wait for an interrupted
/// thread to end.
///
/// In a cluster, a source runs only on the node that is currently elected as the leader. When the
/// leader changes, `isActive` becomes false on the old leader, without an interrupt, and the new
/// leader starts a run.
///
/// # Threads
///
/// Each entry has a dedicated thread, which calls `open` and `run`. There is no time limit, and
/// `run` may block, but it must check [Context#isActive] at least once per second.
///
/// # Failures
///
/// - If `run` throws an [IOException], Relais starts a new run. The first retry comes within 250
///   ms, and the delay doubles with each failure, up to 30 seconds. The delay is reset after a run
///   that was connected for five seconds. If the failures last for ten seconds, Relais raises the
///   `source-failing` alarm with the exception's message.
/// - An unchecked exception from `open` or `run` is retried in the same way, and also counts as a
///   [plugin failure][Plugin].
/// - An [InterruptedException] ends the source if Relais is stopping it, and is otherwise retried
///   like an `IOException`.
/// - If `run` returns while the source is still active, Relais starts a new run after 100 ms.
@FunctionalInterface
public interface Source {
  /// The settings of a source, which operators write as an entry of `telemetry.sources` in the
  /// configuration. Relais itself handles the entry's `type`, `to`, `qos` and `retain`, so do not
  /// declare them. Implement this interface with a record, and list the record in an [Extension].
  ///
  /// Relais compares settings with `equals` to decide whether a running source can continue after a
  /// configuration change.
  interface Settings {
    /// Returns a description of the external system for operators, such as a URL. It must not
    /// contain secrets. Any thread may call this method.
    ///
    /// Relais stores this address together with the source's [read position][Context#savePosition].
    /// If the address changes, the saved position no longer applies.
    String address();

    /// Creates a source, on which Relais calls [Source#run] once. This method must not block or
    /// connect: connect in `run` instead.
    Source open();
  }

  /// Lets a running source publish records and report its state. Only Relais implements this
  /// interface. A context is valid for one call of [Source#run], and is meant to be used by the
  /// source's thread.
  interface Context {
    /// Returns the name of the source's entry in `telemetry.sources`.
    String name();

    /// Returns whether the source should keep running. Check this at least once per second, and
    /// return from [Source#run] when it is false.
    boolean isActive();

    /// Reports that the source is connected and working, which operators see in its status. Call
    /// this method in each call of [Source#run], once the connection is established. If an earlier
    /// failure has raised the `source-failing` alarm, Relais clears the alarm only after the source
    /// has been connected for five seconds.
    void onConnected();

    /// Returns whether [#onConnected] has been called on this node, in the current call of
    /// [Source#run] or an earlier one. The result is reset to false when the node restarts or the
    /// source's configuration changes.
    boolean hasConnected();

    /// Returns the maximum payload size in bytes (`limits.payload-bytes`). [#publish] rejects
    /// records with larger payloads.
    int payloadBytesMax();

    /// Publishes records as MQTT messages, with the topic, QoS and retain flag that are configured
    /// for this source. Blocks until the broker has handled each message as its QoS requires.
    /// Acknowledge the records to the external system only after this method returns.
    ///
    /// While the broker's message storage is full, this method keeps blocking and retries once per
    /// second. It rejects a record permanently if the payload is too large, or if no valid topic
    /// can be built for the record. It also rejects a record that one of Relais's own sinks
    /// exported, if publishing it would export it again in an endless loop. Relais counts these
    /// records itself, so do not call [#onRejected] for them.
    ///
    /// @param records The records to publish.
    /// @return The indexes in `records` of the records that Relais will never accept.
    /// @throws IOException If the source is stopped while it waits for storage space. Some of the
    ///   records may have been published.
    /// @throws InterruptedException If the thread is interrupted.
    BitSet publish(List<SourceRecord> records) throws IOException, InterruptedException;

    /// Counts a record that the source itself discards, for example because it cannot decode the
    /// record. Relais raises the `messages-rejected` alarm.
    ///
    /// @param reason A short sentence for operators, without secrets.
    void onRejected(String reason);

    /// Counts records that the external system deleted before the source could read them. As with
    /// [#onRejected], Relais counts them as rejected, and raises the `messages-rejected` alarm.
    ///
    /// @param records The number of lost records.
    /// @param reason A short sentence for operators, without secrets.
    default void onLost(long records, String reason) {
      for (long i = 0; i < records; i++) {
        onRejected(reason);
      }
    }

    /// Returns the read position that [#savePosition] last stored for this source, so that the
    /// source can resume reading there. A position applies only while the source's [#name] and
    /// [address][Settings#address] stay the same.
    ///
    /// @return The position, or null if none is stored.
    default @Nullable String position() {
      return null;
    }

    /// Stores the read position, for external systems that do not track their readers' progress.
    /// The position survives a restart and a move of the source to another cluster node, and is
    /// deleted when the source is removed from the configuration.
    ///
    /// The position is written in the background: this method waits only until the position from
    /// the previous call is stored. A crash can therefore lose the most recent position.
    ///
    /// @param position A short string in a format of your choice.
    /// @throws IOException If the previous position could not be stored, or if this context cannot
    ///   store positions.
    /// @throws InterruptedException If the thread is interrupted.
    default void savePosition(String position) throws IOException, InterruptedException {
      throw new IOException("This context cannot store a position");
    }

    /// Like [#savePosition(String)], and also stores what identifies the last record before this
    /// position. If the external system later has a newer or different record there, its data was
    /// lost or replaced, and the position no longer applies.
    ///
    /// @param position A short string in a format of your choice.
    /// @param reachedAt When the source received that record.
    /// @param checksum A checksum of that record, or 0 if it is unknown.
    /// @throws IOException If the previous position could not be stored, or if this context cannot
    ///   store positions.
    /// @throws InterruptedException If the thread is interrupted.
    default void savePosition(String position, Instant reachedAt, long checksum)
        throws IOException, InterruptedException {
      savePosition(position);
    }

    /// Returns the time that was stored with the current [#position]. If the system clock turns out
    /// to have been wrong then, the time is corrected.
    ///
    /// @return The time, or null if no position is stored, or it was stored without a time.
    default @Nullable Instant positionReachedAt() {
      return null;
    }

    /// Returns the checksum that was stored with the current [#position].
    ///
    /// @return The checksum, or 0 if none is stored.
    default long positionChecksum() {
      return 0;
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
