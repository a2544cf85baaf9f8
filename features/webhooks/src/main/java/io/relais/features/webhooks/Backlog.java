package io.relais.features.webhooks;

import io.relais.connectors.aside.SetAsideStore;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StreamBlock;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The QoS 1 and 2 messages that the store keeps for a webhook, numbered by offset.
///
/// Owner: the webhook's thread. Any thread may call [#isRecording], [#waiting] and [#close], which
/// do not block.
interface Backlog {
  /// The offsets of the messages that are not finished. Offsets are comparable only within the same
  /// `stream`.
  record Waiting(long stream, long from, long below) {}

  /// The backlog of a webhook that has no store, and keeps all events in memory.
  Backlog NONE =
      new Backlog() {
        @Override
        public boolean isRecording(String filter) {
          return false;
        }

        @Override
        public @Nullable Waiting waiting() {
          return null;
        }

        @Override
        public List<StreamBlock.Entry> read(long stream, long from) {
          return List.of();
        }

        @Override
        public void finishBelow(long stream, long offset) {}

        @Override
        public void setAside(List<SetAsideMessage> events) throws IOException {
          throw new IOException(events.getFirst().reason());
        }
      };

  /// The name of the stream, or an empty string if there is none.
  default String name() {
    return "";
  }

  /// Whether the store records the QoS 1 and 2 messages of a filter. It does not in a cluster whose
  /// upgrade is not finalized, or if another node has requested the stream with other filters.
  boolean isRecording(String filter);

  /// Checks again whether this node is the one that sends the messages.
  default void refresh() {}

  /// @return null if this node has no stored messages to send, as on a follower of a cluster
  @Nullable Waiting waiting();

  /// Like [#waiting], but does not wait for [#refresh] to notice that another node sends the
  /// messages. It is too expensive to call for each event.
  default @Nullable Waiting waitingNow() {
    return waiting();
  }

  /// Reads consecutive messages, beginning with the one at `from`.
  ///
  /// @return an empty list if that message is not available
  List<StreamBlock.Entry> read(long stream, long from) throws InterruptedException;

  /// Lets the store delete the messages below an offset.
  void finishBelow(long stream, long offset);

  /// Returns when the store has set the events aside.
  void setAside(List<SetAsideMessage> events) throws IOException, InterruptedException;

  /// Returns the webhook's set-aside events, or null if there is no store.
  default @Nullable SetAsideStore setAsideEvents() {
    return null;
  }

  /// Whether this node is the one that retries the set-aside events.
  default boolean retriesSetAside() {
    return false;
  }

  /// Stops using the store, which is about to close. The messages stay there.
  default void close() {}
}
