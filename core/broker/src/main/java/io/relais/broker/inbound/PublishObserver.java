package io.relais.broker.inbound;

import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.count.Counter;
import io.relais.broker.device.DeviceMemory;
import io.relais.broker.device.Traffic;
import io.relais.broker.events.ClientEvents;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.PublishTracing;
import io.relais.broker.routing.Route;
import io.relais.broker.trace.MessageTrace;
import io.relais.broker.trace.TracedPublish;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Outcome;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Notifies the components that observe a client's messages without affecting them: traffic rates,
/// traces, the sample of messages in [DeviceMemory], and features that store copies of messages
/// ([MessageCopier]). [Inbound] and [StoreSubmitter] report each step here.
///
/// Owner: the session's loop. Created at the first PUBLISH.
final class PublishObserver {
  private final SessionStatus session;
  private final ConnectionControl connection;
  private final Loop loop;
  private final PublishTracing tracing;
  private final DeviceMemory devices;
  private final Traffic traffic = new Traffic();

  PublishObserver(
      SessionStatus session,
      ConnectionControl connection,
      PublishTracing tracing,
      DeviceMemory devices) {
    this.session = session;
    this.connection = connection;
    this.loop = session.loop();
    this.tracing = tracing;
    this.devices = devices;
  }

  /// May be called from any thread.
  Traffic traffic() {
    return traffic;
  }

  void onReceived(int payloadBytes) {
    loop.counters().increment(Counter.PUBLISH_RECEIVED);
    loop.counters().add(Counter.PUBLISH_BYTES_RECEIVED, payloadBytes);
    traffic.onMessage(loop.nowMillis(), payloadBytes);
  }

  /// Called when the access rules and interceptors have allowed the message. It may still be
  /// refused afterwards, if clients cannot publish to its topic (`Route.refusal`).
  ///
  /// @param mayRetain whether the publisher would have been allowed to retain the message, and so
  ///   whether a `MessageCopier` may retain its copy
  void onAllowed(Delivery message, Route route, int packetId, boolean mayRetain) {
    message.follow(tracing.begin(session, message, route, packetId));
    if (route.refusal() != null) {
      onRefused(route.topic(), route.refusal().reason(), route.refusal().detail());
      return;
    }
    if (traffic.isSample() && devices.wantsValue(traffic.isQuiet())) {
      devices.onValue(
          session.client(),
          loop.nowMillis(),
          message.topic(),
          message.payloadArray(),
          message.payloadStart(),
          message.payloadBytes());
    } else {
      traffic.onSkipped(loop.nowMillis());
    }
    if (route.copier() != null) {
      loop.storeCopy(route.copier(), message.message(), mayRetain, session.tenant());
    }
  }

  void onDenied(Delivery message, Route route, int packetId) {
    tracing.denied(session, message, route, packetId);
    show(
        route.topic(),
        ReasonCode.NOT_AUTHORIZED,
        () -> PublishTracing.explainAuthorization(session, message));
  }

  /// @param route null if the topic is unknown
  void onTooLarge(TracedPublish publish, @Nullable Route route, String detail) {
    tracing.tooLarge(session, publish, route, detail);
    // Only one refusal per client is normally recorded in each sampling period. Record this refusal
    // regardless, because it ends the connection.
    traffic.allowRefusal();
    onRefused(publish.topic(), ReasonCode.PACKET_TOO_LARGE, detail);
  }

  void onRefused(String topic, ReasonCode reason, String detail) {
    show(topic, reason, () -> detail);
  }

  /// Records a refused message for operators. Every refusal is recorded while an operator is
  /// tracing this client, and only a sample otherwise.
  private void show(String topic, ReasonCode reason, Supplier<String> detailSupplier) {
    boolean isSample = devices.wantsRefusedMessage() && traffic.takeRefusal();
    if (!isSample && !connection.trace().isWatched()) {
      return;
    }
    String detail = detailSupplier.get();
    connection.trace().refusedMessage(topic, detail);
    if (isSample) {
      devices.onRefusedMessage(
          session.client(), loop.nowMillis(), topic, ClientEvents.reasonName(reason), detail);
    }
  }

  /// Called when the message has been submitted to the store.
  void onSubmitted(Route route, @Nullable MessageTrace trace) {
    tracing.queues(route, trace);
  }

  void onStored(Outcome outcome, @Nullable MessageTrace trace) {
    PublishTracing.stored(trace, outcome);
  }
}
