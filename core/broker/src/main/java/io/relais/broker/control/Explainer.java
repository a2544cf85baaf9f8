package io.relais.broker.control;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.ExplainConnect;
import io.relais.api.ExplainPublish;
import io.relais.api.ExplainSubscribe;
import io.relais.api.Explanation;
import io.relais.api.Explanation.Step;
import io.relais.api.Json;
import io.relais.api.Listener;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Ban;
import io.relais.broker.access.BuiltInUsers;
import io.relais.broker.access.Client;
import io.relais.broker.access.Loopback;
import io.relais.broker.access.NamedPolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rule;
import io.relais.broker.access.Rules;
import io.relais.broker.administration.Administration;
import io.relais.broker.limit.MessageLimits;
import io.relais.broker.rewrite.Rewrites;
import io.relais.broker.session.FilterCheck;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.view.ClientState;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Message;
import io.relais.storage.SessionUser;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Explains step by step what would happen to a PUBLISH, SUBSCRIBE or CONNECT. This changes
/// nothing, and needs no password.
public final class Explainer {
  /// An address to which no ban applies.
  private static final InetSocketAddress NOWHERE = InetSocketAddress.createUnresolved("", 0);

  /// Looks like a client ID that the broker generates.
  private static final String SAMPLE_CLIENT_ID = "relais-0123456789abcdefghijkl";

  private final Administration broker;
  private final AccessRules authorization;
  private final BuiltInUsers users;
  private final Supplier<List<Listener>> listeners;

  public Explainer(
      Administration broker,
      AccessRules authorization,
      BuiltInUsers users,
      Supplier<List<Listener>> listeners) {
    this.broker = broker;
    this.authorization = authorization;
    this.users = users;
    this.listeners = listeners;
  }

  // ---- the client

  /// Returns the client to use in the explanation. This is the connected client if the request
  /// gives only its client ID, and otherwise a hypothetical client with the given attributes.
  /// Returns null if the hypothetical client could not connect.
  private @Nullable Client client(
      @Nullable String clientId,
      @Nullable String username,
      @Nullable String address,
      @Nullable String listener,
      List<Step> steps) {
    Client connected =
        username == null && address == null && listener == null ? connected(clientId, steps) : null;
    if (connected != null) {
      return reportGroups(connected, steps);
    }
    InetSocketAddress from = address(address);
    steps.add(
        new Step(
            "client",
            "assumed",
            "%s, %s, from %s"
                .formatted(
                    clientId == null ? "any client ID" : "a client with the ID '" + clientId + "'",
                    user(username),
                    from.getAddress().getHostAddress())));
    Client assumed = reportGroups(identity(clientId, username, from, listener(listener)), steps);
    List<Step> login = new ArrayList<>();
    if (username != null
        && hasUsers(listener(listener))
        && !mayLogIn(listener(listener), username, false, login)) {
      String reason = login.getLast().detail() + "; this assumes that you add that user";
      steps.add(new Step("authentication", "assumed", reason));
    }
    Client placed = placed(assumed, username, steps);
    return placed == null || isBanned(placed, steps) ? null : placed;
  }

  /// Returns null if no client is connected with this ID.
  private @Nullable Client connected(@Nullable String clientId, List<Step> steps) {
    ClientState state =
        clientId == null ? null : BrokerAnswers.await(broker.clients().get(clientId));
    if (state == null || state.version() == null) {
      return null;
    }
    steps.add(
        new Step(
            "client",
            "connected",
            "'%s' is connected from %s as %s"
                .formatted(clientId, state.address(), user(state.username()))));
    Client known = BrokerAnswers.await(broker.access().identity(state.clientId()));
    return known == null
        ? identity(clientId, state.username(), state.address(), listener(null))
        : known;
  }

  private boolean isBanned(Client client, List<Step> steps) {
    Ban ban = broker.access().ban(client);
    if (ban != null) {
      steps.add(
          new Step(
              "bans",
              "denied",
              "the %s '%s' is banned".formatted(ban.kind().label(), ban.value())));
    }
    return ban != null;
  }

  /// Assigns the client to its tenant, if it has one. Returns null if the client cannot connect.
  private @Nullable Client placed(Client client, @Nullable String givenName, List<Step> steps) {
    Tenancy tenancy = broker.access().tenancy();
    String sentName = "".equals(givenName) ? null : givenName;
    return switch (tenancy.checkGivenName(
        tenancy.assume(client, sentName), sentName, broker.access()::sourcesOf)) {
      case Tenancy.Refused refused -> {
        steps.add(new Step("tenant", "denied", refused.why()));
        yield null;
      }
      case Tenancy.Placed placed -> {
        Tenant tenant = placed.tenant();
        if (tenant != null) {
          steps.add(
              new Step(
                  "tenant",
                  "member",
                  "of '%s', with the mount point '%s'"
                      .formatted(tenant.settings().name(), tenant.settings().mount().prefix())));
        }
        yield placed.client();
      }
    };
  }

  /// Adds a step to the explanation that lists the user groups of the client. A hypothetical client
  /// has no token or certificate, so it may have fewer groups than after a real login. The step
  /// shows which groups the explanation assumes.
  private static Client reportGroups(Client client, List<Step> steps) {
    Set<String> groups = client.groups();
    if (!groups.isEmpty()) {
      steps.add(
          new Step(
              "groups", "member", "in " + String.join(", ", groups.stream().sorted().toList())));
    }
    return client;
  }

  private Client identity(
      @Nullable String clientId,
      @Nullable String username,
      @Nullable SocketAddress address,
      Listener listener) {
    var client =
        new Client(
            clientId == null ? "" : clientId,
            username,
            ProtocolVersion.MQTT_5,
            address == null ? address(null) : address,
            null,
            listener.name(),
            true);
    return username == null
            || !sources(listener).contains(users)
            || users.namesInFile().contains(username)
        ? client
        : client.with(username, client.grant().ofUserIn(broker.store().users().groups(username)));
  }

  private static String user(@Nullable String username) {
    return username == null ? "anonymous" : "user '" + username + "'";
  }

  private static InetSocketAddress address(@Nullable String text) {
    if (text == null) {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }
    InetAddress literal = Loopback.literal(text);
    if (literal == null) {
      throw ApiException.invalid(
          "address", "is '" + text + "', but must be an IPv4 or IPv6 address");
    }
    return new InetSocketAddress(literal, 0);
  }

  /// Returns the access rules for a client. If its login supplied access rules, for example in a
  /// JWT, they replace the broker's general rules.
  private Rules rules(Client client) {
    Rules loginRules = client.grant().rules();
    return loginRules == null ? authorization.rules() : loginRules;
  }

  /// Adds a step that describes the decision of the access rules, and returns whether the action is
  /// allowed.
  ///
  /// @param noRuleReason the reason to show if none of the broker's access rules matches. Not used
  ///   if the client's login supplied its own rules
  private static boolean isAllowed(
      Rules.Decision decision,
      boolean isFromLogin,
      Rules rules,
      String noRuleReason,
      List<Step> steps) {
    String outcome = decision.allowed() ? "allowed" : "denied";
    steps.add(
        new Step(
            "authorization",
            outcome,
            describeDecision(decision, rules, isFromLogin, noRuleReason)));
    return decision.allowed();
  }

  /// Queries the policies of the embedding application and of plugins, as the broker would.
  private boolean policiesAllow(
      List<Step> steps, BiFunction<Policy, Consumer<Policy.Verdict>, Policy.Verdict> query) {
    for (NamedPolicy namedPolicy : broker.access().policies()) {
      var later = new CompletableFuture<Policy.Verdict>();
      var source = new AtomicReference<>(namedPolicy.name());
      Policy.Verdict verdict =
          query.apply(namedPolicy.policy(), new NamedPolicy.Asker(later::complete, source::set));
      Policy.Verdict answer =
          verdict == Policy.Verdict.LATER ? BrokerAnswers.await(later) : verdict;
      boolean isAllowed = answer == Policy.Verdict.ALLOW;
      String description =
          switch (answer) {
            case ALLOW -> " allows this";
            case DENY, LATER -> " does not allow this";
            case FAILED -> " fails, so the client would have to try again";
          };
      steps.add(new Step("policy", isAllowed ? "allowed" : "denied", source.get() + description));
      if (!isAllowed) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasLoginRules(Client client) {
    return client.grant().rules() != null;
  }

  /// Returns the explanation for a default decision, which applies when no access rule matches.
  private static String describeNoRule(Rules.Decision decision, Rules rules, String action) {
    return decision.allowed()
        ? "there are no rules%s, so everybody may %s"
            .formatted(rules.rules().isEmpty() ? "" : " for this action", action)
        : "no rule matches, so this is denied";
  }

  /// Returns the rule as JSON, in the format of the API.
  private static String toJson(io.relais.api.Rule rule) {
    ObjectNode node = Json.MAPPER.valueToTree(rule);
    node.removeNulls();
    return node.toString();
  }

  private static String describeDecision(
      Rules.Decision decision, Rules rules, boolean isFromLogin, String noRuleReason) {
    List<Rule> all = rules.rules();
    String originSuffix = isFromLogin ? " from the client's login" : "";
    if (decision.index() >= 0) {
      return "rule %d of %d%s decides: %s"
          .formatted(
              decision.index() + 1,
              all.size(),
              isFromLogin ? " rules" + originSuffix : "",
              toJson(AccessRules.toApi(all.get(decision.index()))));
    }
    return isFromLogin
        ? "none of the %d rules%s matches, so this is denied".formatted(all.size(), originSuffix)
        : noRuleReason;
  }

  /// Returns the topic after rewriting, or null if a rewrite rule matches but cannot produce a
  /// valid topic.
  private static @Nullable String rewritten(
      Rewrites.Outcome outcome, String before, List<Step> steps) {
    return switch (outcome) {
      case Rewrites.Outcome.Same() -> before;
      case Rewrites.Outcome.Other(String topic, int rule) -> {
        steps.add(
            new Step(
                "rewrite",
                "rewritten",
                "%s changes the topic to '%s'"
                    .formatted(rule == 0 ? "the mount point" : "rewrite rule " + rule, topic)));
        yield topic;
      }
      case Rewrites.Outcome.Refused(String reason, int unused) -> {
        steps.add(new Step("rewrite", "denied", reason + " (rewrite)"));
        yield null;
      }
    };
  }

  // ---- PUBLISH

  /// @param audience finds the subscribers of a topic
  public Explanation publish(ExplainPublish request, Function<String, Audience> audience) {
    return publish(request, audience, unused -> List.of());
  }

  /// @param extraSteps returns additional steps for the explanation, which describe what else
  ///   happens to a message on a topic
  public Explanation publish(
      ExplainPublish request,
      Function<String, Audience> audience,
      Function<String, List<Step>> extraSteps) {
    var check = new FieldCheck();
    String topic = check.present("topic", request.topic(), "");
    check.none("topic", request.topic() == null ? null : Topics.problemWithName(topic));
    int qos = check.qos("qos", request.qos(), 0);
    check.throwIfAny();
    boolean retain = Boolean.TRUE.equals(request.retain());
    List<Step> steps = new ArrayList<>();
    if (Boolean.TRUE.equals(request.recipientsOnly())) {
      return distribute(topic, qos, null, audience, extraSteps, steps);
    }
    Client client =
        client(
            request.clientId(), request.username(), request.address(), request.listener(), steps);
    if (client == null) {
      return new Explanation("denied", steps);
    }
    String written = rewritten(broker.access().rewrites().ofTopic(topic, client), topic, steps);
    if (written == null) {
      return new Explanation("denied", steps);
    }
    topic = written;
    MessageLimits.Violation violation = broker.messages().limits().checkTopic(topic);
    if (violation != null) {
      steps.add(new Step("topic", "denied", violation.detail()));
      return new Explanation("denied", steps);
    }
    Rules rules = rules(client);
    Rules.Decision decision = rules.onPublish(client, topic, qos, retain);
    String noRuleReason = describeNoRule(decision, rules, "publish");
    if (!isAllowed(decision, hasLoginRules(client), rules, noRuleReason, steps)
        || !policiesAllow(
            steps,
            (policy, later) ->
                policy.forClient(client).mayPublish(client, written, qos, retain, later))) {
      return new Explanation("denied", steps);
    }
    String problem = problemWith(topic);
    if (problem != null) {
      steps.add(new Step("topic", "denied", problem));
      return new Explanation("denied", steps);
    }
    String targetTopic = DelayedTopic.inner(topic);
    if (!targetTopic.equals(topic)) {
      steps.add(new Step("delay", "kept", "published to '" + targetTopic + "' after the delay"));
    }
    if (broker.store().isDiskFull() && (qos > 0 || retain)) {
      steps.add(
          new Step(
              "store",
              "dropped",
              "the disk is nearly full, so Relais refuses messages that it has to store"
                  + " (limits.disk-reserve-bytes)"));
      return new Explanation("dropped", steps);
    }
    Tenant tenant = broker.access().tenancy().of(client.clientId());
    if (tenant != null && tenant.isFull() && (qos > 0 || retain)) {
      steps.add(
          new Step(
              "store",
              "dropped",
              "the tenant has reached its stored-bytes limit, so Relais refuses messages that it has to store"));
      return new Explanation("dropped", steps);
    }
    if (retain) {
      steps.add(
          new Step("retain", "kept", "stored as the retained message of '" + targetTopic + "'"));
    }
    return distribute(targetTopic, qos, client.clientId(), audience, extraSteps, steps);
  }

  private Explanation distribute(
      String topic,
      int qos,
      @Nullable String publisher,
      Function<String, Audience> audience,
      Function<String, List<Step>> extraSteps,
      List<Step> steps) {
    if (broker.messages().qosOf(topic, qos) > qos) {
      steps.add(new Step("topic", "kept", "raised to QoS 1 (mqtt.topic-options)"));
    }
    Audience recipients = audience.apply(topic);
    Message smallest = Message.of(topic, new byte[0], qos, false);
    var deliveries = Deliveries.of(broker, recipients, smallest, publisher);
    steps.addAll(deliveries.steps());
    steps.addAll(extraSteps.apply(topic));
    return new Explanation(deliveries.outcome(), steps, recipients.missing());
  }

  private static @Nullable String problemWith(String topic) {
    if (topic.startsWith(DelayedTopic.PREFIX)) {
      return DelayedTopic.parse(topic) == null ? "expected " + DelayedTopic.SHAPE : null;
    }
    return Topics.isReserved(topic) ? "only the broker itself publishes to this topic" : null;
  }

  // ---- SUBSCRIBE

  /// @param extraSteps returns additional steps for the explanation if the subscription is allowed
  public Explanation subscribe(ExplainSubscribe request, Function<String, List<Step>> extraSteps) {
    var check = new FieldCheck();
    String text = check.present("filter", request.filter(), "");
    int qos = check.qos("qos", request.qos(), 0);
    SubscriptionFilter filter = check.filter("filter", request.filter() == null ? "#" : text);
    check.throwIfAny();
    List<Step> steps = new ArrayList<>();
    Client client =
        client(
            request.clientId(), request.username(), request.address(), request.listener(), steps);
    if (client == null) {
      return new Explanation("denied", steps);
    }
    String written =
        rewritten(broker.access().rewrites().ofFilter(filter, client), filter.filter(), steps);
    if (written == null) {
      return new Explanation("denied", steps);
    }
    switch (broker.filterCheck().of(client, filter, qos, false)) {
      case FilterCheck.Passed passed -> {
        filter = passed.filter();
        qos = passed.qos();
      }
      case FilterCheck.Refused refused -> {
        steps.add(new Step("filter", "denied", refused.why()));
        return new Explanation("denied", steps);
      }
    }
    if (filter.kind() != SubscriptionFilter.Kind.PLAIN) {
      steps.add(
          new Step(
              "filter",
              filter.kind().name().toLowerCase(Locale.ROOT),
              "the rules are checked for '" + filter.filter() + "'"));
    }
    Rules rules = rules(client);
    Rules.Decision decision = rules.onSubscribe(client, filter.filter(), qos);
    String noRuleReason =
        Rules.isOfTheBroker(filter.filter())
            ? "no rule matches, so only clients on this machine may read $SYS and $events"
            : describeNoRule(decision, rules, "subscribe");
    if (broker.access().narrowsFilters() && Rules.narrows(rules, client, filter)) {
      steps.add(
          new Step(
              "authorization",
              "allowed",
              "no rule allows all topics of this filter, so Relais checks each message (authorization.wide-filters: narrow)"));
    } else if (!isAllowed(decision, hasLoginRules(client), rules, noRuleReason, steps)) {
      return new Explanation("denied", steps);
    }
    String plain = filter.filter();
    int granted = qos;
    if (!policiesAllow(
        steps,
        (policy, later) -> policy.forClient(client).maySubscribe(client, plain, granted, later))) {
      return new Explanation("denied", steps);
    }
    if (rules.forClient(client).checksDelivery(client, filter.filter())) {
      steps.add(
          new Step(
              "delivery",
              "checked",
              "a rule denies some of the topics that match this filter; Relais checks each"
                  + " message"));
    }
    steps.add(new Step("subscribe", "allowed", "allowed up to QoS " + qos));
    steps.addAll(extraSteps.apply(plain));
    return new Explanation("allowed", steps);
  }

  // ---- CONNECT

  public Explanation connect(ExplainConnect request) {
    List<Step> steps = new ArrayList<>();
    boolean hasOnlyId =
        request.username() == null && request.address() == null && request.listener() == null;
    Client connected = hasOnlyId ? connected(request.clientId(), steps) : null;
    if (connected != null && broker.store().hasQuorum()) {
      return admit(connected, true, steps);
    }
    Listener listener = listener(request.listener());
    steps.add(
        new Step(
            "listener",
            "found",
            listener.name() + " (" + listener.transport() + ") on " + listener.address()));
    if (!broker.store().hasQuorum()) {
      steps.add(
          new Step(
              "store",
              "denied",
              "this node cannot reach "
                  + Objects.requireNonNull(broker.store().cluster()).missing()));
      return new Explanation("denied", steps);
    }
    InetSocketAddress from = request.address() == null ? NOWHERE : address(request.address());
    Client unverified = identity(request.clientId(), request.username(), from, listener);
    if (isBanned(
        requireNonNullElse(placed(unverified, request.username(), new ArrayList<>()), unverified),
        steps)) {
      return new Explanation("denied", steps);
    }
    boolean isNamedByKey = "identity-as-username".equals(listener.psk());
    String username =
        (isNamedByKey || hasUsers(listener)) && !"".equals(request.username())
            ? request.username()
            : null;
    if (isNamedByKey && username == null) {
      steps.add(
          new Step(
              "authentication",
              "denied",
              "on this listener, each client has a user name, which is the identity of its pre-shared key"));
      return new Explanation("denied", steps);
    }
    if (listener.psk() != null) {
      steps.add(
          new Step(
              "authentication",
              "assumed",
              "this assumes that the client has the pre-shared key of "
                  + (isNamedByKey ? "the identity '" + username + "'" : "an identity")
                  + " in psk.file"));
    }
    boolean isLocal = request.address() != null && Loopback.isAddress(address(request.address()));
    if (username == null
        && request.address() != null
        && !isLocal
        && listener.allowAnonymous()
        && !listener.allowRemoteAnonymous()) {
      steps.add(
          new Step(
              "authentication",
              "denied",
              "the listener accepts anonymous clients only from this machine, unless you set"
                  + " allow-anonymous: true"));
      return new Explanation("denied", steps);
    }
    if (!isNamedByKey && !mayLogIn(listener, username, isLocal, steps)) {
      return new Explanation("denied", steps);
    }
    String given = request.clientId();
    boolean isGenerated = given == null || given.isEmpty();
    if (isGenerated) {
      steps.add(
          new Step("client-id", "assumed", "the broker generates one, like " + SAMPLE_CLIENT_ID));
    }
    Client client =
        placed(
            identity(
                isGenerated ? SAMPLE_CLIENT_ID : given,
                username,
                address(request.address()),
                listener),
            request.username(),
            steps);
    if (client == null) {
      return new Explanation("denied", steps);
    }
    Tenant tenant = broker.access().tenancy().of(client.clientId());
    if (tenant != null && !tenant.hasConnectionFor(client.clientId())) {
      steps.add(new Step("tenant", "denied", "the tenant has reached its connection limit"));
      return new Explanation("denied", steps);
    }
    return admit(client, false, steps);
  }

  /// Explains the checks that follow the login.
  private Explanation admit(Client client, boolean hasSession, List<Step> steps) {
    Rules rules = authorization.rules();
    Client withGroups = reportGroups(client, steps);
    Rules.Decision decision = rules.onConnect(withGroups);
    String noRuleReason = describeNoRule(decision, rules, "connect with any client ID");
    boolean allowed =
        isAllowed(decision, false, rules, noRuleReason, steps)
            && policiesAllow(steps, (policy, later) -> policy.mayConnect(client, later))
            && (hasSession || mayHaveSession(withGroups, rules, steps));
    return new Explanation(allowed ? "allowed" : "denied", steps);
  }

  /// A single node does not store the users of clean sessions.
  private @Nullable SessionUser userOf(String clientId) {
    SessionUser stored = broker.store().userOf(clientId);
    Client connected =
        stored == null ? BrokerAnswers.await(broker.access().identity(clientId)) : null;
    return connected == null ? stored : SessionUser.of(storedName(connected), false, false);
  }

  private static @Nullable String storedName(Client client) {
    return client.username() == null ? null : SessionUser.storedName(client.username());
  }

  private boolean mayHaveSession(Client client, Rules rules, List<Step> steps) {
    SessionUser user = userOf(client.clientId());
    String name = storedName(client);
    if (user == null || !user.refuses(name, true)) {
      return true;
    }
    boolean isBound =
        (name != null
                && broker
                    .access()
                    .tenancy()
                    .settings()
                    .withUsernameAsId()
                    .contains(client.listener()))
            || rules.bindsClientId(client, user.name());
    if (!user.isOwner()) {
      if (!isBound) {
        steps.add(
            new Step(
                "client-id",
                "assumed",
                "another user's client is connected with this ID. A clean login replaces it, but a"
                    + " login with a persistent session is refused"));
      }
      return true;
    }
    String owned = "the session of this client ID belongs to the user '%s'".formatted(user.name());
    steps.add(
        isBound
            ? new Step("client-id", "allowed", owned + ", but the ID is bound to this client")
            : new Step("client-id", "denied", owned + " (relais ctl sessions release)"));
    return isBound;
  }

  /// @param username the user name, or null if the client sends none or Relais ignores it
  private boolean mayLogIn(
      Listener listener, @Nullable String username, boolean isLocal, List<Step> steps) {
    if (username == null) {
      return mayLogInAnonymously(listener, isLocal, steps);
    }
    List<AuthenticationSource> sources = sources(listener);
    boolean known =
        sources.stream()
            .anyMatch(source -> source instanceof BuiltInUsers builtIn && builtIn.has(username));
    List<String> others =
        sources.stream()
            .filter(source -> !(source instanceof BuiltInUsers))
            .map(source -> "authentication." + source.name())
            .toList();
    if (!known && !others.isEmpty()) {
      String reason =
          "Relais has no user '%s', so %s decides. This assumes that it accepts the client"
              .formatted(username, String.join(" or ", others));
      steps.add(new Step("authentication", "assumed", reason));
      return true;
    }
    steps.add(
        new Step(
            "authentication",
            known ? "allowed" : "denied",
            known
                ? "the user '" + username + "' can log in with the right password"
                : "there is no user '" + username + "'"));
    return known;
  }

  private List<AuthenticationSource> sources(Listener listener) {
    return broker.access().sourcesOf(listener.name());
  }

  private boolean hasUsers(Listener listener) {
    return sources(listener).stream().anyMatch(AuthenticationSource::isConfigured);
  }

  private boolean mayLogInAnonymously(Listener listener, boolean isLocal, List<Step> steps) {
    String reason =
        hasUsers(listener)
            ? "the client sends no user name"
            : "there are no users, so Relais ignores user names and passwords";
    boolean allowed = isLocal ? listener.allowLocalAnonymous() : listener.allowAnonymous();
    steps.add(
        new Step(
            "authentication",
            allowed ? "allowed" : "denied",
            reason
                + (allowed
                    ? ", and the listener accepts anonymous clients"
                        + (listener.allowAnonymous() ? "" : " from loopback")
                    : ", and the listener refuses anonymous clients (allow-anonymous: false)")));
    return allowed;
  }

  private Listener listener(@Nullable String name) {
    List<Listener> all = listeners.get();
    for (Listener listener : all) {
      if (name == null || listener.name().equals(name)) {
        return listener;
      }
    }
    throw ApiException.invalid("listener", "there is no listener '" + name + "'");
  }
}
