package io.relais.admin.endpoints;

import io.relais.admin.trace.ClusterTraces;
import io.relais.admin.trace.Traces;
import io.relais.api.Items;
import io.relais.api.Json;
import io.relais.api.Role;
import io.relais.api.TimelineEntry;
import io.relais.api.Trace;
import io.relais.api.TraceRequest;
import io.relais.broker.control.FieldCheck;
import io.relais.protocol.Topics;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.ListOrder;
import io.relais.rest.NodeRpc;
import io.relais.rest.Operations;
import io.relais.rest.http.Exchange;
import io.relais.runtime.problem.ApiException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The endpoints for traces, which record client activity for later download.
public final class TraceEndpoints {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,63}");
  private static final int DEFAULT_SECONDS = 300;
  private static final int SECONDS_MAX = 86_400;
  private static final long DEFAULT_BYTES = 16 << 20;
  private static final long BYTES_MIN = 1_024;
  private static final int BUFFER_BYTES = 64 * 1024;

  private final Traces traces;
  private final ClusterTraces clusterTraces;
  private final NodeRpc rpc;
  private final AuditLog audit;

  public TraceEndpoints(Traces traces, AuditLog audit, NodeRpc rpc) {
    this.traces = traces;
    this.clusterTraces = new ClusterTraces(traces, rpc);
    this.rpc = rpc;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/traces", Role.OPERATOR, "List traces, by name")
        .givesPageOf(Trace.class)
        .byNode()
        .handler(this::list);
    operations
        .post(
            "/api/v1/traces",
            Role.OPERATOR,
            "Start a trace of a client, a user, an address or a topic")
        .takes(TraceRequest.class)
        .gives(Trace.class)
        .creates()
        .handler(this::start);
    operations
        .get("/api/v1/traces/{name}", Role.OPERATOR, "Show a trace")
        .gives(Trace.class)
        .byNode()
        .handler(this::show);
    operations
        .get(
            "/api/v1/traces/{name}/download", Role.OPERATOR, "Download a trace, one line per entry")
        .query("format", String.class, "json (a TimelineEntry on each line) or text; default json")
        .givesOther("application/x-ndjson")
        .byNode()
        .does(this::download);
    operations
        .post("/api/v1/traces/{name}/stop", Role.OPERATOR, "Stop a trace, and keep its recording")
        .gives(Trace.class)
        .handler(this::stop);
    operations
        .delete(
            "/api/v1/traces/{name}",
            Role.OPERATOR,
            "Remove a trace; stop it first if it is running")
        .does(this::remove);
  }

  private Items<Trace> list(Call call) {
    Items<Trace> all = clusterTraces.list(rpc.chosen(call));
    Items<Trace> page = ListOrder.ascending(Trace::name).page(all.items().stream(), call);
    return new Items<>(page.items(), page.next(), all.missing());
  }

  private Trace start(Call call) throws IOException {
    TraceRequest request = call.body(TraceRequest.class);
    var check = new FieldCheck();
    String name = check.present("name", request.name(), "x");
    check.require(
        NAME.matcher(name).matches(),
        "name",
        "can have up to 64 letters, digits, '.', '_' and '-', and must not begin with '.'");
    long subjects =
        Stream.of(request.clientId(), request.username(), request.address(), request.topic())
            .filter(Objects::nonNull)
            .count();
    check.require(
        subjects == 1,
        "clientId",
        "is wrong: set exactly one of clientId, username, address and topic");
    if (request.clientId() != null) {
      check.name("clientId", request.clientId());
    }
    if (request.username() != null) {
      check.name("username", request.username());
    }
    var unused = check.range("address", request.address());
    check.none("topic", request.topic() == null ? null : Topics.problemWithFilter(request.topic()));
    int seconds = request.seconds() == null ? DEFAULT_SECONDS : request.seconds();
    check.require(seconds >= 1 && seconds <= SECONDS_MAX, "seconds", "must be 1 to " + SECONDS_MAX);
    long bytesMax = traces.bytesMax();
    long bytes =
        request.maxBytes() == null ? Math.min(DEFAULT_BYTES, bytesMax) : request.maxBytes();
    check.require(
        bytes >= BYTES_MIN && bytes <= bytesMax,
        "maxBytes",
        "must be %d to %d".formatted(BYTES_MIN, bytesMax));
    int payloads = request.payloadBytes() == null ? 0 : request.payloadBytes();
    check.require(
        payloads >= 0 && payloads <= TimelineEndpoints.PAYLOAD_BYTES_MAX,
        "payloadBytes",
        "must be 0 to " + TimelineEndpoints.PAYLOAD_BYTES_MAX);
    check.throwIfAny();
    call.caller().needsForPayloads(payloads);
    var trace =
        new Trace(
            name,
            request.clientId(),
            request.username(),
            request.address(),
            request.topic(),
            seconds,
            bytes,
            payloads,
            Traces.RUNNING,
            Instant.now().truncatedTo(ChronoUnit.MILLIS),
            null,
            null,
            0,
            0,
            0,
            call.caller().name(),
            traces.node(),
            null);
    Trace started = clusterTraces.start(trace);
    audit.note(call, null, started);
    return started;
  }

  private Trace show(Call call) {
    Trace trace = clusterTraces.get(call.path("name"), rpc.chosen(call));
    if (trace == null) {
      throw notFound(call);
    }
    return trace;
  }

  private static ApiException notFound(Call call) {
    return ApiException.notFound("There is no trace '" + call.path("name") + "'");
  }

  private void download(Call call) throws IOException {
    String format = call.query("format") == null ? "json" : call.query("format");
    boolean text = "text".equals(format);
    new FieldCheck()
        .require(
            text || "json".equals(format),
            "format",
            "is '" + format + "', but must be json or text")
        .throwIfAny();
    String name = call.path("name");
    String chosen = rpc.chosen(call);
    List<String> nodes =
        clusterTraces.nodesOf(name).stream()
            .filter(node -> chosen == null || chosen.equals(node))
            .toList();
    if (nodes.isEmpty()) {
      throw notFound(call);
    }
    audit.note(call, null, null); // audited, because a trace may contain the clients' messages
    Exchange exchange = call.exchange();
    exchange
        .getResponseHeaders()
        .set("Content-Type", text ? "text/plain; charset=utf-8" : "application/x-ndjson");
    exchange.sendResponseHeaders(200, 0);
    try (var out = new BufferedOutputStream(exchange.getResponseBody(), BUFFER_BYTES)) {
      clusterTraces.write(
          name, nodes, text ? TimelineEntry::line : Json.MAPPER::writeValueAsString, out);
    }
  }

  private Trace stop(Call call) {
    clusterTraces.stop(call.path("name"));
    Trace ended = show(call);
    audit.note(call, null, ended);
    return ended;
  }

  private void remove(Call call) {
    Trace before = show(call);
    traces.remove(before.name());
    audit.note(call, before, null);
  }
}
