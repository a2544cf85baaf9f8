package io.relais.broker.routing;

import io.relais.storage.Message;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Ensures that subscribers end up with the newest retained value of a topic. Only a node without a
/// cluster needs this.
///
/// A client's QoS 0 or 1 message is *early*: subscribers get it before the store applies it. All
/// other messages, such as wills and QoS 2 messages, are *late*: subscribers get them after the
/// store has applied them. The store may therefore apply late message A and then early message B,
/// while a subscriber receives B first and the outdated A last. In that case, B is sent again.
///
/// Owner: any thread. Limits: one entry for each retained message that is in flight to the store.
public final class EarlyRetained {
  /// A retained message that the store has applied.
  public record Applied(Message message, boolean isEarly) {}

  private final Map<String, Message> latestByTopic = new ConcurrentHashMap<>();

  /// Records a retained message that subscribers get before the store applies it. Called under the
  /// `postingLock` of [Distributor], before the store gets the message.
  void onPosted(Message early) {
    latestByTopic.put(early.topic(), early);
  }

  /// Stops tracking a retained message that was delivered before the store applied it. Call this
  /// once all messages that were stored before `early` have been handed to their subscribers'
  /// loops, so that none of them can arrive after it any more.
  public void forget(Message early) {
    latestByTopic.remove(early.topic(), early);
  }

  /// Finds the *early* messages (delivered before being stored) that a subscriber may have received
  /// before an older *late* message (delivered after being stored) on the same topic. Called under
  /// the `postingLock` of [Distributor], after the late messages of the batch have been handed to
  /// the subscribers' loops.
  ///
  /// @param batch the retained messages, in the order in which the store applied them
  /// @return the early messages that must be sent again
  Collection<Message> toRepeatAfter(List<Applied> batch) {
    Map<String, Message> repeats = new LinkedHashMap<>();
    for (Applied applied : batch) {
      Message message = applied.message;
      if (applied.isEarly) {
        forget(message);
        continue;
      }
      Message newer = latestByTopic.get(message.topic());
      if (newer == null || Arrays.equals(newer.payload(), message.payload())) {
        repeats.remove(message.topic());
      } else {
        repeats.put(message.topic(), newer);
      }
    }
    return repeats.values();
  }
}
