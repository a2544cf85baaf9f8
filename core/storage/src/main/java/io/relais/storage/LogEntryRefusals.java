package io.relais.storage;

import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/// The queues and streams that have refused a message in the current entry of a cluster's log. They
/// refuse the rest of that entry too, even if an acknowledgement in it frees room. Otherwise, an
/// MQTT 3 client's later message would overtake the refused one, which the client will resend.
///
/// Owner: the applier.
final class LogEntryRefusals {
  private final Progress progress;
  private final IdentityHashMap<Object, DropReason> byTarget = new IdentityHashMap<>();
  private boolean isInLogEntry;

  LogEntryRefusals(Progress progress) {
    this.progress = progress;
  }

  void onLogEntry() {
    isInLogEntry = true;
    if (!isEmpty()) {
      byTarget.clear();
    }
  }

  boolean isEmpty() {
    return byTarget.isEmpty();
  }

  /// Returns why a [Queue] or a [StoredStream] has refused a message, or null if it has not.
  @Nullable DropReason causeOf(Object target) {
    return isEmpty() ? null : byTarget.get(target);
  }

  void add(Object target, DropReason cause) {
    if (isInLogEntry && progress.format() >= ClusterFormats.NINTH) {
      byTarget.put(target, cause);
    }
  }
}
