package io.relais.broker.session;

import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.rewrite.Rewrites;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Handles an UNSUBSCRIBE. Filters are rewritten in the same way as for SUBSCRIBE, so that they
/// match the client's subscriptions.
///
/// Owner: the session's loop.
public final class UnsubscribeRequest {
  private final Session session;
  private final RemoteNodes remote;
  private final int packetId;
  private final List<SubscriptionFilter> filters = new ArrayList<>();
  // One reason code per requested filter. A filter with an error code is left out of `filters`, so
  // the two lists can differ in length.
  private final List<ReasonCode> reasons = new ArrayList<>();

  /// @throws MalformedPacket if the standard requires closing the connection
  public UnsubscribeRequest(
      Session session,
      Packet.Unsubscribe unsubscribe,
      RemoteNodes remote,
      Rewrites rewrites,
      ConfiguredQueues queues)
      throws MalformedPacket {
    SubscribeRequest.requireRoom(session, unsubscribe.filters().size());
    this.session = session;
    this.remote = remote;
    this.packetId = unsubscribe.packetId();
    for (String text : unsubscribe.filters()) {
      SubscriptionFilter filter = SubscribeRequest.parse(text);
      switch (rewrites.ofFilter(filter, session.client())) {
        case Rewrites.Outcome.Same() -> add(filter, queues.resolve(filter, filter));
        case Rewrites.Outcome.Other(String other, int unused) -> {
          SubscriptionFilter rewritten = Rewrites.with(filter, other);
          add(rewritten, queues.resolve(filter, rewritten));
        }
        case Rewrites.Outcome.Refused unused -> reasons.add(ReasonCode.TOPIC_FILTER_INVALID);
      }
    }
  }

  /// @param resolved differs from `filter` if that stands for a named queue. The session may still
  ///   have an ordinary shared subscription from before the queue was configured that way
  private void add(SubscriptionFilter filter, SubscriptionFilter resolved) {
    filters.add(session.subscriptions().has(filter) ? filter : resolved);
    reasons.add(ReasonCode.SUCCESS);
  }

  /// @param done receives the UNSUBACK, on the loop
  public void run(Consumer<Packet> done) {
    // First wait for the messages that other nodes received before this UNSUBSCRIBE, so that the
    // client still gets them, as it would on a single node.
    remote.afterCatchingUp(
        session.loop(),
        () -> {
          if (session.isOpen()) {
            session.subscriptions().remove(filters, existed -> respond(existed, done));
          }
        });
  }

  /// Sends the UNSUBACK once the other nodes know about the change. After the UNSUBACK, no other
  /// node routes a message here for a client that has left a shared subscription.
  private void respond(List<Boolean> existed, Consumer<Packet> done) {
    remote.afterAllKnow(
        session.isPersistent(),
        session.loop(),
        () -> {
          if (session.isOpen()) {
            session.subscriptions().memory().endRequest();
            done.accept(unsuback(existed));
          }
        });
  }

  /// The client gets an UNSUBACK even if the subscriptions did not exist. [MQTT-3.10.4-4]
  /// [MQTT-3.10.4-5]
  private Packet unsuback(List<Boolean> existed) {
    int next = 0;
    for (int i = 0; i < reasons.size(); i++) {
      if (!reasons.get(i).isError() && !existed.get(next++)) {
        reasons.set(i, ReasonCode.NO_SUBSCRIPTION_EXISTED);
      }
    }
    return new Packet.Unsuback(packetId, Properties.NONE, reasons);
  }
}
