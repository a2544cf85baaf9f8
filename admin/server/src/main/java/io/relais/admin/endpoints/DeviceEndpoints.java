package io.relais.admin.endpoints;

import io.relais.api.Device;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.device.DeviceFacts;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rest.NodeAnswers;
import io.relais.rest.NodeRpc;
import io.relais.rest.Operations;
import io.relais.rest.Payloads;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The endpoints for devices. Each node may know only part of a device's activity, so listing
/// devices takes two rounds of requests to the nodes. The first collects the client IDs that may
/// belong on the requested page, and the second fetches the details for those IDs.
public final class DeviceEndpoints {
  enum Only {
    CONNECTED,
    OFFLINE,
    REFUSED,
    DUPLICATE
  }

  /// @param text the substring that IDs must contain, in lower case
  record Search(String text, @Nullable Only only, @Nullable String after, int most) {}

  record Ids(List<String> ids) {}

  /// @param values the maximum number of recent messages (one per topic) to return per device
  record FactsRequest(List<String> ids, int values) {}

  record FactsResponse(List<DeviceFacts> facts) {}

  private final Administration broker;
  private final AuditLog audit;
  private final NodeRpc rpc;
  private final NodeRpc.Question<Search, Ids> ids;
  private final NodeRpc.Question<FactsRequest, FactsResponse> facts;
  private final NodeRpc.Question<String, Boolean> forgetRpc;

  public DeviceEndpoints(Administration broker, AuditLog audit, NodeRpc rpc) {
    this.broker = broker;
    this.audit = audit;
    this.rpc = rpc;
    this.ids = rpc.define("device-ids", Search.class, Ids.class, this::localIds);
    this.facts = rpc.define("devices", FactsRequest.class, FactsResponse.class, this::localFacts);
    this.forgetRpc = rpc.define("forget-device", String.class, Boolean.class, this::forgetLocally);
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/devices",
            Role.VIEWER,
            "List devices: client IDs that are connected, have disconnected or were refused")
        .query("filter", String.class, "Only client IDs that contain this text, ignoring case")
        .query(
            "only", String.class, "connected, offline, refused (a login or a message) or duplicate")
        .givesPageOf(Device.class)
        .handler(this::list);
    operations
        .get("/api/v1/devices/{clientId}", Role.VIEWER, "Show a device, with its last values")
        .gives(Device.class)
        .handler(this::show);
    operations
        .delete(
            "/api/v1/devices/{clientId}",
            Role.OPERATOR,
            "Clear a device's past activity; its connection and session are kept")
        .does(this::forget);
  }

  private Items<Device> list(Call call) {
    Only only = call.choice("only", Only.class);
    String text = Objects.requireNonNullElse(call.query("filter"), "").toLowerCase(Locale.ROOT);
    int limit = call.limit();
    // A client ID counts as a duplicate (shared by two devices) only after several session
    // takeovers. The search returns every ID with even one takeover, so fetch extra candidates to
    // fill the page.
    int maxIds = only == Only.DUPLICATE ? Call.LIMIT_MAX : limit;
    var search = new Search(text, only, call.cursor(), maxIds + 1);
    NodeAnswers<Ids> idResponses =
        ids.askOthers(search, NodeRpc.SHORT_TIMEOUT).with(rpc.self(), localIds(search));
    List<String> all =
        idResponses.answers().stream()
            .flatMap(nodeIds -> nodeIds.ids.stream())
            .distinct()
            .sorted()
            .toList();
    List<String> first = all.subList(0, Math.min(maxIds, all.size()));
    NodeAnswers<FactsResponse> known = queryAllNodes(new FactsRequest(first, 1));
    List<Device> page =
        mergeFacts(first, known).stream()
            .map(
                deviceFacts ->
                    toApi(
                        deviceFacts.withValues(1), state(deviceFacts, known), call.caller(), null))
            .filter(device -> matches(device, only))
            .limit(limit)
            .toList();
    String last =
        page.size() == limit
            ? page.getLast().clientId()
            : all.size() > maxIds ? first.getLast() : null;
    List<String> missing =
        Stream.of(idResponses.missing(), known.missing())
            .filter(Objects::nonNull)
            .flatMap(List::stream)
            .distinct()
            .toList();
    return new Items<>(
        page,
        last == null || last.equals(all.getLast()) ? null : Call.cursor(last),
        missing.isEmpty() ? null : missing);
  }

  private static boolean matches(Device device, @Nullable Only only) {
    return switch (only) {
      case null -> true;
      case CONNECTED -> device.state() == Device.State.CONNECTED;
      case OFFLINE -> device.state() == Device.State.OFFLINE;
      case REFUSED -> device.refusedLogin() != null || device.refusedMessage() != null;
      case DUPLICATE -> device.duplicate();
    };
  }

  private Device show(Call call) {
    List<String> id = List.of(call.path("clientId"));
    NodeAnswers<FactsResponse> known = queryAllNodes(new FactsRequest(id, DeviceFacts.VALUES_MAX));
    List<DeviceFacts> found = mergeFacts(id, known);
    if (found.isEmpty()) {
      throw ApiException.notFound(
          "No reachable node has a record of the device '" + id.getFirst() + "'");
    }
    return toApi(found.getFirst(), state(found.getFirst(), known), call.caller(), known.missing());
  }

  private void forget(Call call) {
    String id = call.path("clientId");
    var unused = forgetLocally(id);
    List<String> missing = forgetRpc.askOthers(id, NodeRpc.LONG_TIMEOUT).missing();
    audit.note(call, Map.of("clientId", id), null);
    if (missing != null) {
      throw ApiException.unavailable(
          "This worked on all nodes except %s; repeat it when they are reachable again"
              .formatted(String.join(", ", missing)));
    }
  }

  // ---- this node's data

  private Ids localIds(Search search) {
    Predicate<String> idFilter =
        id ->
            (search.after == null || id.compareTo(search.after) > 0)
                && id.toLowerCase(Locale.ROOT).contains(search.text)
                && (search.only != Only.CONNECTED || broker.clients().nodeOf(id) != null)
                && (search.only != Only.OFFLINE || broker.clients().nodeOf(id) == null);
    var found = new TreeSet<String>();
    if (search.only != Only.REFUSED && search.only != Only.DUPLICATE) {
      found.addAll(broker.clients().ids(idFilter, search.after, search.most));
    }
    long nowMillis = broker.store().logTimeMillis();
    for (DeviceFacts part : BrokerAnswers.await(broker.devices().remembered())) {
      boolean mayMatch =
          switch (search.only) {
            case null -> true;
            case CONNECTED -> false;
            case OFFLINE -> part.refusedLogin() == null;
            case REFUSED -> part.refusedLogin() != null || part.refusedMessage() != null;
            case DUPLICATE -> part.recentTakeovers(nowMillis) > 0;
          };
      if (mayMatch && idFilter.test(part.clientId())) {
        found.add(part.clientId());
      }
    }
    return new Ids(found.stream().limit(search.most).toList());
  }

  private FactsResponse localFacts(FactsRequest request) {
    return new FactsResponse(
        BrokerAnswers.await(broker.devices().of(request.ids)).stream()
            .map(deviceFacts -> deviceFacts.withValues(request.values))
            .toList());
  }

  private boolean forgetLocally(String clientId) {
    var unused = BrokerAnswers.await(broker.devices().forget(clientId));
    return true;
  }

  // ---- merging the data of all nodes

  private NodeAnswers<FactsResponse> queryAllNodes(FactsRequest request) {
    return facts.askOthers(request, NodeRpc.SHORT_TIMEOUT).with(rpc.self(), localFacts(request));
  }

  /// Merges what all nodes know about these devices, sorted by client ID. Includes devices that
  /// have only a stored session, which is all that remains of a device after a restart.
  private List<DeviceFacts> mergeFacts(List<String> clientIds, NodeAnswers<FactsResponse> known) {
    var all = new TreeMap<String, DeviceFacts>();
    clientIds.stream()
        .filter(broker.store()::hasSession)
        .forEach(id -> all.put(id, DeviceFacts.of(id)));
    for (FactsResponse ofNode : known.answers()) {
      ofNode.facts.forEach(part -> all.merge(part.clientId(), part, DeviceFacts::with));
    }
    return List.copyOf(all.values());
  }

  private Device.State state(DeviceFacts of, NodeAnswers<FactsResponse> known) {
    String node = broker.clients().nodeOf(of.clientId());
    boolean isOnUnreachableNode = node != null && !known.byNode().containsKey(node);
    if (isOnUnreachableNode || of.visits().stream().anyMatch(visit -> visit.reason() == null)) {
      return Device.State.CONNECTED;
    }
    boolean wasAccepted =
        !of.visits().isEmpty()
            || !of.values().isEmpty()
            || of.refusedMessage() != null
            || broker.store().hasSession(of.clientId());
    return wasAccepted ? Device.State.OFFLINE : Device.State.REFUSED;
  }

  private Device toApi(
      DeviceFacts of, Device.State state, Caller caller, @Nullable List<String> missing) {
    DeviceFacts.Visit last = of.visits().isEmpty() ? null : of.visits().getFirst();
    String reason =
        switch (state) {
          case CONNECTED -> null;
          case OFFLINE -> last == null ? null : last.reason();
          case REFUSED -> of.refusedLogin() == null ? null : of.refusedLogin().reason();
        };
    return new Device(
        of.clientId(),
        state,
        last == null ? null : broker.store().calendar().toInstant(last.seenMillis()),
        last == null ? null : last.address(),
        last == null ? null : last.username(),
        last == null ? null : last.node(),
        reason,
        of.looksDuplicate(broker.store().logTimeMillis()),
        toApi(of.refusedLogin(), caller),
        toApi(of.refusedMessage(), caller),
        of.visits().stream().map(this::toApi).toList(),
        of.ownValues().stream()
            .map(value -> toApi(value, of.mayBeOutdated(value), caller))
            .toList(),
        missing);
  }

  private Device.Connection toApi(DeviceFacts.Visit of) {
    return new Device.Connection(
        broker.store().calendar().toInstant(of.beginMillis()),
        of.reason() == null ? null : broker.store().calendar().toInstant(of.endMillis()),
        of.reason(),
        of.address(),
        of.username(),
        of.node());
  }

  private Device.@Nullable Refusal toApi(DeviceFacts.@Nullable Refusal of, Caller caller) {
    return of == null
        ? null
        : new Device.Refusal(
            broker.store().calendar().toInstant(of.millis()),
            of.address(),
            of.topic(),
            of.reason(),
            caller.maySee(of.topic() == null ? "users:read" : "authorization:read")
                ? of.detail()
                : null,
            of.listener());
  }

  private Device.Value toApi(DeviceFacts.Value of, boolean mayBeOutdated, Caller caller) {
    Payloads.EncodedPayload payload =
        caller.maySee(Caller.PAYLOADS) ? Payloads.encode(of.payload()) : null;
    return new Device.Value(
        of.topic(),
        broker.store().calendar().toInstant(of.millis()),
        payload == null ? null : payload.payload(),
        payload == null ? null : payload.encoding(),
        of.payloadBytes(),
        mayBeOutdated);
  }
}
