package io.relais.broker.outbound;

import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.Loop;
import io.relais.broker.outbound.Backlog.Waiting;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.RemoteSubscriber;
import io.relais.broker.routing.SharedGroup;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Moves waiting QoS 1 and 2 messages from a busy member of a shared subscription to an idle
/// member. Only a group without a queue needs this, because it assigns each message on arrival.
///
/// A moved message can arrive after later ones, so messages move only after they have waited for
/// [#WAIT_MILLIS] behind a full in-flight window. Half of them move at a time, because the idle
/// member may be just as slow. Policies that tie a message to one member never move it.
///
/// Owner: the busy member's loop. Limits: one scan of the [Backlog] per [#WAIT_MILLIS], or per
/// [#REPEAT_MILLIS] while messages move, and about [#MOVED_BYTES_MAX] bytes at a time.
final class WorkSharing {
  static final long WAIT_MILLIS = 1_000;
  static final long REPEAT_MILLIS = 100;

  /// A link to another node would drop a much larger burst.
  private static final long MOVED_BYTES_MAX = 1 << 20;

  private final Outbound outbound;
  private final Backlog backlog;
  private final Distributor distributor;
  private final RemoteNodes remote;
  private final Loop loop;
  private @Nullable Future<?> check; // null while no message of such a group is waiting

  WorkSharing(Outbound outbound, Backlog backlog, Distributor distributor, RemoteNodes remote) {
    this.outbound = outbound;
    this.backlog = backlog;
    this.distributor = distributor;
    this.remote = remote;
    this.loop = distributor.loop();
  }

  /// Called when a message that is not from a shared queue starts to wait.
  void onWaiting() {
    if (check == null) {
      checkAfter(WAIT_MILLIS);
    }
  }

  void end() {
    if (check != null) {
      check.cancel(false);
    }
  }

  private void checkAfter(long millis) {
    end();
    check = loop.eventLoop().schedule(this::check, millis, TimeUnit.MILLISECONDS);
  }

  private void check() {
    check = null;
    loop.updateTime();
    Map<SubscriptionFilter, Waiting> oldest = new HashMap<>();
    for (Waiting waiting : backlog.qos1And2()) {
      if (waiting.member() != null && waiting.given() == null) {
        oldest.putIfAbsent(waiting.member().stored.filter(), waiting);
      }
    }
    if (!oldest.isEmpty()) {
      checkAfter(WAIT_MILLIS);
      oldest.forEach(this::findIdleMember);
    }
  }

  private void findIdleMember(SubscriptionFilter filter, Waiting oldest) {
    SharedGroup group = distributor.router().group(filter);
    if (group == null || group.keepsMember() || !isOverdue(oldest)) {
      return;
    }
    Message message = oldest.message();
    int contentBytes =
        message.topicBytes().length + message.properties().length + message.payload().length;
    if (group.hasIdleMember(message.topic(), contentBytes)) {
      moveHalf(filter, null);
    } else {
      remote.findIdleMember(filter, outbound.clientId(), message.topic(), contentBytes);
    }
  }

  private boolean isOverdue(Waiting waiting) {
    return outbound.flow().inFlightMessages() >= outbound.flow().windowMax()
        && loop.nowMillis() - waiting.sinceMillis() >= WAIT_MILLIS;
  }

  /// Moves the older half of a group's overdue messages.
  ///
  /// @param node the node that has an idle member, or null for this node
  void moveHalf(SubscriptionFilter filter, @Nullable RemoteSubscriber node) {
    if (distributor.router().hasQueue(filter) || (node != null && node.isBehind())) {
      return;
    }
    Predicate<Waiting> isMovable =
        waiting ->
            waiting.member() != null
                && waiting.given() == null
                && waiting.member().stored.filter().equals(filter)
                && isOverdue(waiting);
    long[] left = {Math.ceilDiv(backlog.qos1And2().stream().filter(isMovable).count(), 2)};
    long[] bytesLeft = {MOVED_BYTES_MAX};
    List<Waiting> moved =
        backlog.removeAll(
            waiting -> {
              boolean moves = left[0] > 0 && bytesLeft[0] > 0 && isMovable.test(waiting);
              if (moves) {
                left[0]--;
                bytesLeft[0] -= waiting.message().heapBytes();
              }
              return moves;
            });
    if (!moved.isEmpty()) {
      checkAfter(REPEAT_MILLIS);
      moved.forEach(waiting -> distributor.moveToIdle(waiting.message(), filter, node));
      outbound.drain();
    }
  }
}
