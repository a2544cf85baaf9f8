package io.relais.spi;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads records from somewhere else, and lets Relais publish them. In a cluster, it runs on the
/// leader.
@FunctionalInterface
public interface Source {
  /// The keys of an entry in `telemetry.sources`, besides `to`, `qos` and `retain`. While they stay
  /// equal, a running source continues.
  interface Settings {
    /// Where the records come from, for operators. It must contain no secret.
    String address();

    /// Must not wait or connect.
    Source open();
  }

  /// What a running source uses. Only Relais implements this.
  interface Context {
    /// The name of the entry in the configuration.
    String name();

    /// Whether to go on. Ask at least once a second.
    boolean isActive();

    /// Shows operators that the source works.
    void onConnected();

    /// Whether [#onConnected] was called in an earlier run on this node.
    boolean hasConnected();

    /// Larger payloads are rejected.
    int payloadBytesMax();

    /// Returns when each message is where its QoS requires. Acknowledge the records only then.
    /// While the store has no room, this waits.
    ///
    /// @return the positions of the records that Relais will never accept
    BitSet publish(List<SourceRecord> records) throws IOException, InterruptedException;

    /// Counts a record that the source itself gives up.
    void onRejected(String reason);

    /// Counts records that the server has deleted before the source could read them.
    default void onLost(long records, String reason) {
      for (long i = 0; i < records; i++) {
        onRejected(reason);
      }
    }

    /// What [#savePosition] has last stored for this name and address; null: nothing.
    default @Nullable String position() {
      return null;
    }

    /// Stores a short text, for servers that do not remember how far a reader is. It survives a
    /// restart and a change of the leader, but a crash can lose the last one.
    default void savePosition(String position) throws IOException, InterruptedException {
      throw new IOException("This context cannot store a position");
    }
  }

  /// Connects, and publishes while [Context#isActive]. It has a thread of its own.
  ///
  /// @throws IOException with a message for operators. It is called again after a pause
  void run(Context context) throws IOException, InterruptedException;
}
