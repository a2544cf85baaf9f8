package io.relais.node.builtin;

import io.relais.api.Items;
import io.relais.api.Json;
import io.relais.api.Role;
import io.relais.api.SetAside;
import io.relais.api.SetAsideChange;
import io.relais.broker.Broker;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.connectors.Destination;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.rest.Payloads;
import io.relais.rest.http.Exchange;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.SetAsideList;
import io.relais.storage.SetAsideMessage;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The REST endpoints that list, download, retry and discard set-aside messages.
record SetAsideEndpoints(
    Administration broker, Predicate<Destination> isConfigured, AuditLog audit) {
  private static final String PATH = "/api/v1/set-aside/{kind}/{name}";
  private static final List<String> KINDS =
      List.of(Destination.SINK, Destination.BRIDGE, Destination.WEBHOOK);

  private record Ids(long from, long below) {}

  void addTo(Operations operations) {
    NodeScope leader = NodeScope.leader(broker.store());
    operations
        .get(
            "/api/v1/set-aside",
            Role.VIEWER,
            "List the sinks, bridges and webhooks that have set messages aside")
        .givesPageOf(SetAside.class)
        .of(leader)
        .handler(this::destinations);
    operations
        .get(PATH, Role.OPERATOR, "List the set-aside messages of a destination, oldest first")
        .givesPageOf(io.relais.api.SetAsideMessage.class)
        .handler(this::messages);
    operations
        .get(
            PATH + "/download",
            Role.OPERATOR,
            "Download the set-aside messages of a destination, with one JSON object per line")
        .givesOther("application/x-ndjson")
        .does(this::download);
    operations
        .post(PATH + "/retry", Role.OPERATOR, "Send the set-aside messages of a destination again")
        .query("id", Long.class, "Only the message with this ID")
        .gives(SetAsideChange.class)
        .of(leader)
        .handler(this::retry);
    operations
        .delete(PATH, Role.OPERATOR, "Discard the set-aside messages of a destination")
        .query("id", Long.class, "Only the message with this ID")
        .query("through", Long.class, "Only the messages up to and including this ID")
        .gives(SetAsideChange.class)
        .of(leader)
        .handler(this::discard);
  }

  private Items<SetAside> destinations(Call call) {
    var all = new TreeMap<String, SetAsideList>();
    broker.store().setAside().all().forEach(list -> all.put(list.destination(), list));
    return Pages.of(all.navigableKeySet(), call, key -> describe(listOf(key)));
  }

  private SetAside describe(SetAsideList list) {
    Destination destination = Destination.of(list.destination());
    boolean configured = isConfigured.test(destination);
    return new SetAside(
        destination.kind(),
        destination.name(),
        destination.entry(),
        configured,
        list.messages(),
        list.bytes(),
        list.next() - 1,
        list.reason(),
        configured && list.isRetrying());
  }

  private Items<io.relais.api.SetAsideMessage> messages(Call call) {
    Destination destination = destination(call);
    long below = listOf(destination.key()).next();
    List<SetAsideMessage> page = read(destination, new Ids(call.cursor(0), below), call.limit());
    long next = page.isEmpty() ? below : page.getLast().id() + 1;
    return new Items<>(
        page.stream().map(message -> toApi(destination, message)).toList(),
        read(destination, new Ids(next, below), 1).isEmpty() ? null : Call.cursor("" + next));
  }

  private void download(Call call) throws IOException {
    Destination destination = destination(call);
    long below = listOf(destination.key()).next();
    audit.note(call, null, null); // audited, because it contains the clients' messages
    Exchange exchange = call.exchange();
    exchange.getResponseHeaders().set("Content-Type", "application/x-ndjson");
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    exchange.sendResponseHeaders(200, 0);
    var out = new BufferedOutputStream(exchange.getResponseBody());
    List<SetAsideMessage> page = read(destination, new Ids(0, below), Call.LIMIT_MAX);
    while (!page.isEmpty()) {
      for (SetAsideMessage message : page) {
        out.write(Json.MAPPER.writeValueAsBytes(toApi(destination, message)));
        out.write('\n');
      }
      page = read(destination, new Ids(page.getLast().id() + 1, below), Call.LIMIT_MAX);
    }
    out.close(); // only after a success, so that a partial download does not look complete
  }

  private SetAsideChange retry(Call call) {
    Destination destination = destination(call);
    if (!isConfigured.test(destination)) {
      throw ApiException.conflict(
          "The %s is not in the configuration; restore it to retry its messages"
              .formatted(destination));
    }
    Ids ids = ids(call, destination);
    long messages = call.query("id") == null ? listOf(destination.key()).messages() : 1;
    if (destination.kind().equals(Destination.BRIDGE)) {
      messages = requeue(destination, ids);
    } else {
      var request = new Command.RetrySetAside(destination.key(), ids.from, ids.below);
      messages = BrokerAnswers.found(broker.submit(request)) ? messages : 0;
    }
    audit.note(call, null, details(destination, messages));
    return new SetAsideChange(messages);
  }

  /// A bridge that is down does not know whether the remote broker has newer retained values.
  private long requeue(Destination bridge, Ids ids) {
    String clientId = Broker.BRIDGE_PREFIX + bridge.name();
    if (broker.store().ownerOf(clientId) == null) {
      throw ApiException.conflict(
          "The %s is not connected; retry its messages when it is".formatted(bridge));
    }
    return repeat(new Command.RequeueSetAside(bridge.key(), clientId, ids.from, ids.below));
  }

  private SetAsideChange discard(Call call) {
    Destination destination = destination(call);
    Ids ids = ids(call, destination);
    long messages = repeat(new Command.DiscardSetAside(destination.key(), ids.from, ids.below));
    audit.note(call, details(destination, messages), null);
    return new SetAsideChange(messages);
  }

  /// Submits a command that removes one page of messages until none is left.
  private long repeat(Command command) {
    for (long total = 0; ; ) {
      Outcome outcome = BrokerAnswers.await(broker.submit(command));
      if (outcome instanceof Outcome.Refused refused) {
        throw ApiException.unavailable(
            "Stopped after %d messages: %s".formatted(total, refused.why()));
      }
      if (!(outcome instanceof Outcome.Discarded(long messages)) || messages == 0) {
        return total;
      }
      total += messages;
    }
  }

  private static Map<String, Object> details(Destination destination, long messages) {
    return Map.of("kind", destination.kind(), "name", destination.name(), "messages", messages);
  }

  private Destination destination(Call call) {
    var destination = new Destination(call.path("kind"), call.path("name"));
    if (!KINDS.contains(destination.kind())) {
      throw ApiException.invalid(
          "kind", "is '%s', but must be sink, bridge or webhook".formatted(destination.kind()));
    }
    if (listOf(destination.key()).next() == 1 && !isConfigured.test(destination)) {
      throw ApiException.notFound(
          "The %s has no set-aside messages; 'relais ctl set-aside' lists the destinations that have some"
              .formatted(destination));
    }
    return destination;
  }

  /// The range ends at the newest message, so that a request leaves later messages alone.
  private Ids ids(Call call, Destination destination) {
    long below = listOf(destination.key()).next();
    if (call.query("id") == null) {
      return new Ids(0, call.query("through") == null ? below : id(call, "through", below) + 1);
    }
    if (call.query("through") != null) {
      throw ApiException.invalid("through", "cannot be combined with id");
    }
    long id = id(call, "id", Long.MAX_VALUE);
    if (read(destination, new Ids(id, id + 1), 1).isEmpty()) {
      throw ApiException.notFound(
          "The %s has no set-aside message with the ID %d".formatted(destination, id));
    }
    return new Ids(id, id + 1);
  }

  private static long id(Call call, String parameter, long below) {
    String text = String.valueOf(call.query(parameter));
    if (!text.matches("\\d{1,18}")) {
      throw ApiException.invalid(
          parameter, "is '%s', but must be the ID of a message".formatted(text));
    }
    return Math.min(Long.parseLong(text), below - 1);
  }

  private SetAsideList listOf(String destination) {
    return broker.store().setAside().get(destination);
  }

  private List<SetAsideMessage> read(Destination destination, Ids ids, int limit) {
    return BrokerAnswers.await(
        broker.messages().setAside(destination.key(), ids.from, ids.below, limit));
  }

  private io.relais.api.SetAsideMessage toApi(Destination destination, SetAsideMessage stored) {
    Message message = stored.message();
    SetAsideMessage.Origin origin = stored.origin();
    var payload = Payloads.encode(message.payload());
    return new io.relais.api.SetAsideMessage(
        stored.id(),
        Instant.ofEpochMilli(stored.atMillis()),
        stored.reason(),
        destination.kind().equals(Destination.SINK) ? origin.name() : null,
        destination.kind().equals(Destination.WEBHOOK) ? origin.name() : null,
        origin.arrivalMillis() == 0 ? null : Instant.ofEpochMilli(origin.arrivalMillis()),
        message.topic(),
        payload.payload(),
        payload.encoding(),
        message.qos(),
        message.retain(),
        message.publisher(),
        Payloads.properties(message, broker.store().logTimeMillis()));
  }
}
