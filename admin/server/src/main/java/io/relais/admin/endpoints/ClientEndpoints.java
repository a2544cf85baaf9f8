package io.relais.admin.endpoints;

import io.relais.api.Client;
import io.relais.api.Items;
import io.relais.api.QueuedMessage;
import io.relais.api.ReleasedSessions;
import io.relais.api.Role;
import io.relais.api.SessionRelease;
import io.relais.api.SharedBacklog;
import io.relais.api.Subscription;
import io.relais.broker.access.AddressRange;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.view.ClientQuery;
import io.relais.broker.view.ClientState;
import io.relais.broker.view.Page;
import io.relais.broker.view.SubscriptionState;
import io.relais.cluster.Store;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.ListOrder;
import io.relais.rest.NodeAnswers;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.SessionUser;
import io.relais.storage.StoredQueue;
import io.relais.storage.StoredSubscription;
import java.net.SocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The endpoints for clients, their subscriptions and their queues.
public final class ClientEndpoints {
  private static final char SEPARATOR = '\0'; // cannot occur in a client ID

  /// If several nodes list the same client, prefers the entry from the node that the client is
  /// connected to, because only that node knows the client's address.
  private static final ListOrder<Client> CLIENTS =
      ListOrder.ascending(
          Client::clientId,
          BinaryOperator.maxBy(
              Comparator.comparing(Client::connected)
                  .thenComparing(client -> client.protocol() != null)));

  private static final ListOrder<Subscription> SUBSCRIPTIONS =
      ListOrder.ascending(
          subscription -> subscription.clientId() + SEPARATOR + subscription.filter());

  private enum Sort {
    MESSAGES,
    BYTES
  }

  private final Administration broker;
  private final AuditLog audit;

  public ClientEndpoints(Administration broker, AuditLog audit) {
    this.broker = broker;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/clients",
            Role.VIEWER,
            "List clients: connected ones, and offline ones with a stored session")
        .query("filter", String.class, "Only client IDs that contain this text, ignoring case")
        .query("connected", boolean.class, "true: only connected clients; false: only offline ones")
        .query("username", String.class, "Only clients that are connected as this user")
        .query(
            "address", String.class, "Only clients that are connected from this address or range")
        .query(
            "sort",
            String.class,
            "messages or bytes: return one page of the connected clients that publish the most")
        .givesPageOf(Client.class)
        .of(
            new NodeScope.Everywhere<Items<Client>>(
                NodeScope.itemsOf(Client.class), ClientEndpoints::merge))
        .handler(this::clients);
    operations
        .get("/api/v1/clients/{clientId}", Role.VIEWER, "Show a client")
        .gives(Client.class)
        .ofClient()
        .handler(this::client);
    operations
        .delete("/api/v1/clients/{clientId}", Role.OPERATOR, "Disconnect a client")
        .query("session", boolean.class, "Also remove its session")
        .ofClient()
        .does(this::disconnect);
    operations
        .delete(
            "/api/v1/clients/{clientId}/subscriptions",
            Role.OPERATOR,
            "Remove a client's subscription")
        .query("filter", String.class, "Topic filter, as shown in the subscription list")
        .requires("filter")
        .ofClient()
        .does(this::unsubscribe);
    operations
        .get(
            "/api/v1/clients/{clientId}/queue",
            Role.OPERATOR,
            "List the queued messages of a session, in order")
        .givesPageOf(QueuedMessage.class)
        .handler(this::queue);
    operations
        .get(
            "/api/v1/clients/{clientId}/shared-backlogs",
            Role.OPERATOR,
            "List the queues of the shared groups whose last persistent member is this client")
        .givesPageOf(SharedBacklog.class)
        .handler(this::sharedBacklogs);
    operations
        .delete(
            "/api/v1/sessions/{clientId}/owner",
            Role.OPERATOR,
            "Release a session from its owner, and keep its queue and subscriptions")
        .does(this::release);
    operations
        .post(
            "/api/v1/sessions/release",
            Role.OPERATOR,
            "Release all sessions of a user, and keep their queues and subscriptions")
        .takes(SessionRelease.class)
        .gives(ReleasedSessions.class)
        .handler(this::releaseAll);
    operations
        .get("/api/v1/subscriptions", Role.VIEWER, "List subscriptions, by client and filter")
        .query("clientId", String.class, "Only subscriptions of this client")
        .givesPageOf(Subscription.class)
        .of(NodeScope.paged(Subscription.class, SUBSCRIPTIONS))
        .handler(this::subscriptions);
  }

  private Items<Client> clients(Call call) {
    Predicate<String> idFilter = call.substringFilter("filter").and(ofNode(broker, call));
    Boolean connected = call.query("connected") == null ? null : call.flag("connected");
    var check = new FieldCheck();
    AddressRange address = check.range("address", call.query("address"));
    check.throwIfAny();
    var query = new ClientQuery(connected, call.query("username"), address);
    Sort sort = call.choice("sort", Sort.class);
    if (sort != null) {
      check
          .require(
              call.cursor() == null, "cursor", "cannot be used with sort; raise the limit instead")
          .throwIfAny();
      List<ClientState> found =
          BrokerAnswers.await(
              broker.clients().busiest(query, idFilter, sort == Sort.BYTES, call.limit()));
      return new Items<>(busiest(found.stream().map(this::toApi).toList(), sort, call), null);
    }
    Page<ClientState> page =
        BrokerAnswers.await(broker.clients().page(query, idFilter, call.cursor(), call.limit()));
    List<Client> items = page.items().stream().map(this::toApi).toList();
    return new Items<>(items, Call.cursor(page.next()));
  }

  private static Items<Client> merge(NodeAnswers<Items<Client>> pages, Call call) {
    Sort sort = call.choice("sort", Sort.class);
    if (sort == null) {
      return CLIENTS.merge(pages.answers(), call.limit(), pages.missing());
    }
    List<Client> all = CLIENTS.merge(pages.answers(), Integer.MAX_VALUE, null).items();
    return new Items<>(busiest(all, sort, call), null, pages.missing());
  }

  private static List<Client> busiest(List<Client> all, Sort sort, Call call) {
    Comparator<Client> byRate =
        Comparator.comparingDouble(
            sort == Sort.BYTES ? Client::bytesPerSecond : Client::messagesPerSecond);
    return all.stream()
        .sorted(byRate.reversed().thenComparing(Client::clientId))
        .limit(call.limit())
        .toList();
  }

  /// Returns a filter for client IDs. If the request has `?node=`, the filter excludes clients that
  /// are connected to any other node than the requested one. Offline clients always pass.
  static Predicate<String> ofNode(Administration broker, Call call) {
    String requestedNode = call.query("node");
    if (requestedNode == null) {
      return id -> true;
    }
    return id -> {
      String node = broker.clients().nodeOf(id);
      return node == null || node.equals(requestedNode);
    };
  }

  private Client client(Call call) {
    return toApi(existing(call.path("clientId")));
  }

  private ClientState existing(String clientId) {
    ClientState state = BrokerAnswers.await(broker.clients().get(clientId));
    if (state == null) {
      throw ApiException.notFound("There is no client '" + clientId + "'");
    }
    return state;
  }

  private Client toApi(ClientState state) {
    return new Client(
        state.clientId(),
        state.username(),
        address(state.address()),
        protocol(state.version()),
        state.isConnected(),
        state.node(),
        state.keepAliveSeconds(),
        state.sessionExpirySeconds() == Command.NEVER ? null : state.sessionExpirySeconds(),
        state.subscriptions(),
        state.queuedMessages(),
        state.inFlightMessages(),
        state.listener(),
        state.connectedAtMillis() == 0
            ? null
            : broker.store().calendar().toInstant(state.connectedAtMillis()),
        state.persistent(),
        Math.rint(state.messagesPerSecond() * 10) / 10,
        Math.rint(state.bytesPerSecond() * 10) / 10);
  }

  private static @Nullable String address(@Nullable SocketAddress address) {
    return address == null ? null : io.relais.broker.access.Client.written(address);
  }

  private static @Nullable String protocol(@Nullable ProtocolVersion version) {
    return switch (version) {
      case null -> null;
      case MQTT_3_1 -> "3.1";
      case MQTT_3_1_1 -> "3.1.1";
      case MQTT_5 -> "5.0";
    };
  }

  private void disconnect(Call call) {
    String clientId = call.path("clientId");
    Client before = toApi(existing(clientId));
    boolean session = call.flag("session");
    boolean found = BrokerAnswers.await(broker.clients().disconnect(clientId, session));
    if (!found && !session) {
      throw ApiException.conflict("The client '" + clientId + "' is not connected");
    }
    audit.note(call, AuditLog.action(call) + (session ? "?session=true" : ""), before, null);
  }

  private void release(Call call) {
    String clientId = call.path("clientId");
    SessionUser before = broker.store().userOf(clientId);
    if (released(new Command.ReleaseSession(clientId)) > 0) {
      audit.note(call, before == null ? null : Map.of("owner", before.name()), null);
    } else if (!broker.store().isPersistent(clientId)) {
      throw ApiException.notFound("The client '" + clientId + "' has no persistent session");
    }
  }

  private ReleasedSessions releaseAll(Call call) {
    var check = new FieldCheck();
    String owner = check.present("owner", call.body(SessionRelease.class).owner(), "");
    check.throwIfAny();
    String name = SessionUser.storedName(owner);
    int sessions = released(new Command.ReleaseSessionsOf(List.of(name)));
    audit.note(call, Map.of("owner", name, "sessions", sessions), null);
    return new ReleasedSessions(sessions);
  }

  /// @return the number of sessions that had an owner
  private int released(Command command) {
    if (broker.store().format() < ClusterFormats.NINTH) {
      throw ApiException.conflict("Sessions have no owners yet: " + Store.NOT_FINALIZED);
    }
    return switch (BrokerAnswers.await(broker.submit(command))) {
      case Outcome.Released(int sessions) -> sessions;
      case Outcome.Refused refused -> throw ApiException.unavailable(refused.why());
      case Outcome other -> throw new IllegalStateException("Unexpected " + other);
    };
  }

  private void unsubscribe(Call call) {
    String clientId = call.path("clientId");
    var check = new FieldCheck();
    String text = check.present("filter", call.query("filter"), "#");
    SubscriptionFilter filter = check.filter("filter", text);
    check.throwIfAny();
    existing(clientId);
    if (!BrokerAnswers.await(broker.subscriptions().end(clientId, filter))) {
      throw ApiException.notFound(
          "The client '%s' has not subscribed to '%s'".formatted(clientId, text));
    }
    audit.note(call, Map.of("clientId", clientId, "filter", text), null);
  }

  private Items<QueuedMessage> queue(Call call) {
    String clientId = call.path("clientId");
    existing(clientId);
    return new QueuePages(broker.store())
        .read(call, (from, limit) -> broker.clients().queue(clientId, from, limit));
  }

  private Items<SharedBacklog> sharedBacklogs(Call call) {
    var backlogs = new TreeMap<String, SharedBacklog>();
    for (StoredQueue queue :
        BrokerAnswers.await(broker.queues().endingWith(call.path("clientId")))) {
      String filter = Objects.requireNonNull(queue.filter()).text();
      backlogs.put(filter, new SharedBacklog(filter, queue.messages()));
    }
    return Pages.of(backlogs.navigableKeySet(), call, backlogs::get);
  }

  private Items<Subscription> subscriptions(Call call) {
    String clientId = call.query("clientId");
    String cursor = call.cursor();
    int limit = call.limit();
    int separator = cursor == null ? -1 : cursor.indexOf(SEPARATOR);
    String afterClient = cursor == null || separator < 0 ? null : cursor.substring(0, separator);
    String afterFilter = cursor == null || separator < 0 ? null : cursor.substring(separator + 1);
    List<SubscriptionState> found =
        BrokerAnswers.await(
            broker
                .subscriptions()
                .list(
                    ofNode(broker, call).and(id -> clientId == null || clientId.equals(id)),
                    afterClient,
                    afterFilter,
                    limit + 1));
    List<SubscriptionState> page = found.subList(0, Math.min(limit, found.size()));
    SubscriptionState last = found.size() > limit ? page.getLast() : null;
    return new Items<>(
        page.stream().map(this::subscription).toList(),
        last == null
            ? null
            : Call.cursor(last.clientId() + SEPARATOR + last.subscription().filter().text()));
  }

  private Subscription subscription(SubscriptionState state) {
    StoredSubscription stored = state.subscription();
    return new Subscription(
        state.clientId(),
        stored.filter().text(),
        stored.qos(),
        stored.noLocal(),
        stored.retainAsPublished(),
        stored.retainHandling(),
        stored.id() == 0 ? null : stored.id(),
        broker.clients().nodeOf(state.clientId()));
  }
}
