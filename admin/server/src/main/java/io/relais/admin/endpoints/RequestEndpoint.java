package io.relais.admin.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.CommandRequest;
import io.relais.api.PublishRequest;
import io.relais.api.Role;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.Audience;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.FieldCheck;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.Topics;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rest.EventStream;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.rest.Payloads;
import io.relais.rest.QuorumCheck;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Message;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.UUID;

/// The endpoint that publishes a message and waits for its reply.
///
/// Limits: [#WAITING_MAX] requests wait at a time, and a quarter of them for one caller.
public final class RequestEndpoint {
  private static final int WAITING_MAX = 100;
  private static final int TIMEOUT_SECONDS = 5;
  private static final int TIMEOUT_SECONDS_MAX = 60;
  private static final String REPLIES = "replies/";

  private static final String OLD_REPLY =
      "A message there was ignored, because its relais-time is more than 5 s before the request."
          + " If it was the reply, check the clock of the device's broker";

  private final Administration broker;
  private final ClusterAudience audience;
  private final Clock clock;
  private final EventStream.Slots slots =
      new EventStream.Slots(WAITING_MAX, "requests are already waiting for a reply");

  public RequestEndpoint(Administration broker, ClusterAudience audience, Clock clock) {
    this.clock = clock;
    this.broker = broker;
    this.audience = audience;
  }

  public void addTo(Operations operations) {
    operations
        .post(
            "/api/v1/request",
            Role.OPERATOR,
            "Publish a message, and return the first reply, or status 504 after the timeout; an API"
                + " key also needs the subscribe:read scope")
        .takes(CommandRequest.class)
        .gives(io.relais.api.Message.class)
        .changes(Operation.Change.NONE)
        .handler(this::request);
  }

  private io.relais.api.Message request(Call call) throws InterruptedException {
    call.caller().needs(Role.OPERATOR, Caller.PAYLOADS);
    CommandRequest request = call.body(CommandRequest.class);
    int seconds = Objects.requireNonNullElse(request.timeoutSeconds(), TIMEOUT_SECONDS);
    PublishRequest.Properties properties = completed(request, seconds);
    Message message =
        PublishRequests.toMessage(
            new PublishRequest(
                request.topic(),
                request.payload(),
                request.encoding(),
                request.qos(),
                false,
                properties),
            broker.store().logTimeMillis(),
            check(request, seconds));
    if (message.qos() > 0) {
      QuorumCheck.require(broker.store());
    }
    String filter = Objects.requireNonNullElse(request.replyFilter(), properties.responseTopic());
    // Other requests can share a Response Topic that the caller has chosen.
    boolean sharesTopic =
        request.replyFilter() == null
            && request.properties() != null
            && request.properties().responseTopic() != null;
    var awaited = new AwaitedReply(message, sharesTopic);
    try (var unused = slots.take(call)) {
      broker.messages().tap(filter, awaited);
      try {
        return exchange(message, awaited, filter, seconds);
      } finally {
        broker.messages().untap(filter, awaited);
      }
    }
  }

  private static FieldCheck check(CommandRequest request, int seconds) {
    String filter = request.replyFilter();
    return new FieldCheck()
        .require(
            seconds >= 1 && seconds <= TIMEOUT_SECONDS_MAX,
            "timeoutSeconds",
            "must be 1 to " + TIMEOUT_SECONDS_MAX)
        .require(
            request.topic() == null || !request.topic().startsWith(DelayedTopic.PREFIX),
            "topic",
            "cannot be delayed; use POST /api/v1/publish")
        .require(
            filter == null || !filter.matches("(?s)\\$(share|queue|replay|exclusive)/.*"),
            "replyFilter",
            "must be a plain topic filter, like stat/plug/RESULT")
        .none("replyFilter", filter == null ? null : Topics.problemWithFilter(filter));
  }

  /// Adds the properties that the caller has left out. The expiry keeps a command from reaching an
  /// offline device long after its caller was told that it failed.
  private PublishRequest.Properties completed(CommandRequest request, int seconds) {
    PublishRequest.Properties given =
        Objects.requireNonNullElse(
            request.properties(), new PublishRequest.Properties(null, null, null, null, null));
    String responseTopic = given.responseTopic();
    String correlation = given.correlationData();
    if (request.replyFilter() == null) {
      String id = UUID.randomUUID().toString();
      String topic = Objects.requireNonNullElse(request.topic(), "");
      String mountPoint = broker.access().tenancy().splitTopic(topic).mountPoint();
      responseTopic = Objects.requireNonNullElse(responseTopic, mountPoint + REPLIES + id);
      correlation =
          Objects.requireNonNullElse(
              correlation, Base64.getEncoder().encodeToString(id.getBytes(UTF_8)));
    }
    return new PublishRequest.Properties(
        given.contentType(),
        responseTopic,
        correlation,
        Objects.requireNonNullElse(given.messageExpirySeconds(), (long) Math.max(1, seconds)),
        given.user());
  }

  private io.relais.api.Message exchange(
      Message message, AwaitedReply awaited, String filter, int seconds)
      throws InterruptedException {
    BrokerAnswers.await(broker.messages().afterAllKnow());
    awaited.onSending(clock.instant());
    BrokerAnswers.await(broker.messages().publish(message));
    Message reply = awaited.await(Duration.ofSeconds(seconds));
    if (reply == null) {
      throw ApiException.noReply(
          "No reply came on '%s' within %d s. %s"
              .formatted(
                  filter, seconds, awaited.hasIgnoredOld() ? OLD_REPLY : likelyCause(message)));
    }
    Payloads.EncodedPayload payload = Payloads.encode(reply.payload());
    return new io.relais.api.Message(
        reply.topic(),
        payload.payload(),
        payload.encoding(),
        reply.qos(),
        false,
        clock.instant(),
        reply.publisher(),
        null,
        null,
        Payloads.properties(reply, broker.store().logTimeMillis()),
        reply.retain() ? Boolean.TRUE : null);
  }

  private String likelyCause(Message message) {
    Audience found = audience.of(message.topic());
    return found.count() == 0 && found.missing() == null
        ? "No client subscribes to '" + message.topic() + "' now"
        : "The device may still have carried out the command. Check that it is online, that the"
            + " access rules let it publish the reply, and that no bridge has a backlog";
  }
}
