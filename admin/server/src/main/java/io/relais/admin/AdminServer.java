package io.relais.admin;

import io.relais.admin.account.Accounts;
import io.relais.admin.account.PasswordResets;
import io.relais.admin.account.Scopes;
import io.relais.admin.account.Tokens;
import io.relais.admin.declared.DeclarationEndpoints;
import io.relais.admin.declared.DeclaredChangeHeader;
import io.relais.admin.declared.DeclaredLookupEndpoints;
import io.relais.admin.endpoints.AccessEndpoints;
import io.relais.admin.endpoints.BanEndpoints;
import io.relais.admin.endpoints.ClientEndpoints;
import io.relais.admin.endpoints.ClusterAudience;
import io.relais.admin.endpoints.ClusterEndpoints;
import io.relais.admin.endpoints.DeviceEndpoints;
import io.relais.admin.endpoints.DropEndpoints;
import io.relais.admin.endpoints.EntryEndpoints;
import io.relais.admin.endpoints.ExplainEndpoints;
import io.relais.admin.endpoints.InsightEndpoints;
import io.relais.admin.endpoints.MessageEndpoints;
import io.relais.admin.endpoints.MetricsEndpoints;
import io.relais.admin.endpoints.MqttRelayEndpoints;
import io.relais.admin.endpoints.NodeEndpoints;
import io.relais.admin.endpoints.PastMessageEndpoints;
import io.relais.admin.endpoints.PluginEndpoints;
import io.relais.admin.endpoints.QueueEndpoints;
import io.relais.admin.endpoints.RequestEndpoint;
import io.relais.admin.endpoints.RewriteEndpoints;
import io.relais.admin.endpoints.SessionEndpoints;
import io.relais.admin.endpoints.StoreEndpoints;
import io.relais.admin.endpoints.TimelineEndpoints;
import io.relais.admin.endpoints.TraceEndpoints;
import io.relais.admin.endpoints.UserEndpoints;
import io.relais.admin.monitor.MachineMeters;
import io.relais.admin.monitor.Measures;
import io.relais.admin.monitor.Members;
import io.relais.admin.monitor.Metrics;
import io.relais.admin.monitor.MetricsSampler;
import io.relais.admin.monitor.OtlpExporter;
import io.relais.admin.monitor.OtlpSettings;
import io.relais.admin.monitor.QueueWatch;
import io.relais.admin.monitor.TopicWatch;
import io.relais.admin.trace.RemoteWatches;
import io.relais.admin.trace.Traces;
import io.relais.api.Role;
import io.relais.broker.access.Client;
import io.relais.broker.access.Loopback;
import io.relais.broker.access.Passwords;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.listener.ServerTls;
import io.relais.broker.listener.TlsSettings;
import io.relais.node.AdminListener;
import io.relais.node.Node;
import io.relais.node.config.AdminConfiguration;
import io.relais.node.config.OtlpConfiguration;
import io.relais.node.context.ApiParts;
import io.relais.node.feature.HistoryKeeper;
import io.relais.node.feature.MessageInspector;
import io.relais.node.feature.SessionProvider;
import io.relais.node.settings.Settings;
import io.relais.rest.ApiRouter;
import io.relais.rest.AuditLog;
import io.relais.rest.CallForwarder;
import io.relais.rest.Caller;
import io.relais.rest.Locality;
import io.relais.rest.NodeRpc;
import io.relais.rest.OpenApi;
import io.relais.rest.Operations;
import io.relais.rest.http.Exchange;
import io.relais.rest.http.Refusals;
import io.relais.rest.http.WebServer;
import io.relais.runtime.Threads;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The admin listener. It serves the dashboard, the REST API, metrics and health checks.
///
/// Owner: the caller that started it, who must close it. Limits: see [WebServer] and [ApiRouter].
public final class AdminServer implements AdminListener {

  public static final String PASSWORD_FILE = PasswordResets.FIRST_PASSWORD_FILE;

  private final WebServer server;
  private final @Nullable ServerTls tls;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("relais-admin-timer").factory());
  // Sign-ins have their own hashing thread, so that MQTT logins cannot delay administrators.
  private final Passwords signIns = new Passwords("relais-sign-ins-", 1);
  private final Node node;
  private final Administration broker;
  private final Accounts accounts;
  private final Tokens tokens;

  private final @Nullable PasswordResets resets;

  private final Metrics metrics;
  private final Members members;
  private final Traces traces;

  private final MetricsSampler sampler;
  private final @Nullable OtlpExporter otlp;
  private final @Nullable String firstSignIn;

  /// Opens the listener. The node is reported as not ready until [Node#isReady] returns true.
  ///
  /// @throws IOException if the listener cannot be opened. The message names the address and the
  ///   problem
  AdminServer(Node node) throws IOException {
    this.node = node;
    broker = node.broker().administration();
    AdminConfiguration settings = node.configuration().admin();
    Path data = node.data();
    String version = node.options().version();
    ApiParts api = node.api();
    accounts = new Accounts(broker, signIns);
    tokens = new Tokens(broker, accounts, node.features().all(SessionProvider.class));
    resets =
        data == null
            ? null
            : new PasswordResets(data, broker.store(), accounts, tokens, api.audit());
    if (resets != null) {
      resets.apply();
    }
    boolean knownPassword =
        settings.password() == null
            && Loopback.isHost(settings.bind().host())
            && !node.options().isService();
    firstSignIn = firstSignIn(settings, data, knownPassword);

    var proxies = TrustedProxies.of(settings);
    var dashboard = new Dashboard(Dashboard.class.getClassLoader(), proxies, settings.hsts());
    TlsSettings files = Settings.tls(settings.tls(), node.configuration().data(), null);
    tls = files == null ? null : tls(files);
    try {
      server = bind(settings, tls, api.refusals());
    } catch (IOException e) {
      if (tls != null) {
        tls.close();
      }
      throw e;
    }
    members =
        new Members(
            broker,
            version,
            this::address,
            node::isReady,
            data,
            node.features().all(HistoryKeeper.class));
    traces = new Traces(broker, data);
    var watches = new RemoteWatches(broker.history(), broker.store().node());
    var topics = new TopicWatch(broker);
    var queues = new QueueWatch(broker, node.clock());
    var machine = new MachineMeters(node, tls);
    metrics =
        new Metrics(
            broker,
            meters -> {
              node.features().measure(meters);
              topics.measure(meters);
              queues.measure(meters);
              machine.measure(meters);
            },
            version);
    metrics.add(api.refusals());
    sampler =
        new MetricsSampler(
            broker,
            new Measures(broker, node.clock()),
            List.of(topics, queues, members, watches),
            node.clock());
    serve(routes(watches, topics, proxies, knownPassword), proxies, dashboard);

    var unused = timer.scheduleWithFixedDelay(this::sweepTraces, 1, 1, TimeUnit.HOURS);
    sampler.start();
    api.questions().start();
    if (resets != null) {
      resets.start();
    }
    OtlpConfiguration collector = node.configuration().metrics().otlp();
    otlp =
        collector == null || node.isIsolated()
            ? null
            : new OtlpExporter(
                OtlpSettings.of(collector), metrics, broker.store().node(), version, node.clock());
  }

  /// Registers the broker's core endpoints, and then the endpoints that plugins add.
  private Operations routes(
      RemoteWatches watches, TopicWatch topics, TrustedProxies proxies, boolean knownPassword) {
    AuditLog audit = node.api().audit();
    NodeRpc rpc = node.api().questions();
    List<MessageInspector> inspectors = node.features().all(MessageInspector.class);
    var audience = new ClusterAudience(broker, rpc);
    var operations = new Operations();
    new SessionEndpoints(accounts, tokens, audit, knownPassword).addTo(operations);
    new NodeEndpoints(members, node::describeListeners).addTo(operations);
    new ClusterEndpoints(broker.store(), node.features().all(HistoryKeeper.class), audit)
        .addTo(operations);
    new ClientEndpoints(broker, audit).addTo(operations);
    new DeviceEndpoints(broker, audit, rpc).addTo(operations);
    new MessageEndpoints(broker, audit, audience, inspectors).addTo(operations);
    new RequestEndpoint(broker, audience, node.clock()).addTo(operations);
    new MqttRelayEndpoints(node::openListeners, proxies::clientOf, node.clock()).addTo(operations);
    new AccessEndpoints(
            broker,
            accounts,
            tokens,
            new Scopes(operations),
            node.controls().rules(),
            node.running(),
            audit)
        .addTo(operations);
    new UserEndpoints(broker, node.users(), audit, node.tenantMembers(), node.running())
        .addTo(operations);
    new DeclarationEndpoints(node, tokens, new Scopes(operations), signIns).addTo(operations);
    new StoreEndpoints(node).addTo(operations);
    new BanEndpoints(broker, node.controls().bans(), audit).addTo(operations);
    new DropEndpoints(broker).addTo(operations);
    new RewriteEndpoints(node.controls().rewrites(), audit).addTo(operations);
    new QueueEndpoints(broker, audit).addTo(operations);
    new EntryEndpoints(node).addTo(operations);
    new PluginEndpoints(node).addTo(operations);
    new TimelineEndpoints(broker.history(), rpc, watches).addTo(operations);
    new TraceEndpoints(traces, audit, rpc).addTo(operations);
    new PastMessageEndpoints(broker.history(), rpc).addTo(operations);
    new ExplainEndpoints(node.controls().explainer(), audience, inspectors).addTo(operations);
    new InsightEndpoints(broker, topics, audit, rpc).addTo(operations);
    new MetricsEndpoints(sampler, rpc).addTo(operations);
    node.api().configuration().addTo(operations);
    node.features().addRoutesTo(operations);
    DocumentStore documents = DocumentStore.of(broker);
    new DeclaredLookupEndpoints(documents, node.api().configuration()).addTo(operations);
    new DeclaredChangeHeader(documents, node.api().configuration(), tokens, operations).install();
    var document = new OpenApi.Document(operations, node.options().version());
    operations
        .open("GET", "/api/v1/openapi.json", "This document")
        .givesOther("application/json")
        .does(call -> ApiRouter.send(call.exchange(), 200, document.json(), "application/json"));
    return operations;
  }

  private void serve(Operations operations, TrustedProxies proxies, Dashboard dashboard) {
    ApiParts api = node.api();
    var forwarder =
        new CallForwarder(broker, api.questions(), api.catchUp(), operations.all(), node.clock());
    var router =
        new ApiRouter(
            operations,
            forwarder,
            token -> tokens.caller(token, node.clock().instant()),
            api.refusals(),
            node.options().memoryBytes());
    Map<String, WebServer.Handler> others =
        Map.of(
            "/metrics", guarded(this::metrics),
            "/health/live", guarded(exchange -> health(exchange, Members.READY)),
            "/health/ready", guarded(exchange -> health(exchange, members.state())));
    server.start(
        exchange -> {
          proxies.restoreHost(exchange);
          String path = exchange.getRequestURI().getPath();
          WebServer.Handler handler =
              router.serves(path) ? router : others.getOrDefault(path, dashboard);
          handler.handle(exchange);
        },
        timer);
  }

  /// Deletes expired traces on a separate thread, because deleting waits for the store and must not
  /// block the timer that calls this method.
  private void sweepTraces() {
    var unused = Threads.light().start(() -> traces.sweep(node.clock().instant()));
  }

  private static ServerTls tls(TlsSettings settings) throws IOException {
    try {
      return new ServerTls("admin", settings);
    } catch (IOException e) {
      throw new IOException("admin.tls: " + e.getMessage(), e);
    }
  }

  private static WebServer bind(
      AdminConfiguration settings, @Nullable ServerTls tls, Refusals refusals) throws IOException {
    String where = settings.bind().host() + ":" + settings.bind().port();
    InetAddress address;
    try {
      address = InetAddress.getByName(settings.bind().host());
    } catch (UnknownHostException e) {
      throw new IOException("admin.bind: unknown host '" + settings.bind().host() + "'", e);
    }
    try {
      return new WebServer(new InetSocketAddress(address, settings.bind().port()), tls, refusals);
    } catch (IOException e) {
      throw new IOException(
          "The API cannot listen on %s (admin.bind): %s".formatted(where, e.getMessage()), e);
    }
  }

  /// Ensures that only the person who started a new node can sign in for the first time.
  ///
  /// @return instructions for the first sign-in, or null if none are needed because the password is
  ///   already set
  private @Nullable String firstSignIn(
      AdminConfiguration settings, @Nullable Path data, boolean knownPassword) throws IOException {
    if (!accounts.isFresh()) {
      return null;
    }
    String configuredPassword = settings.password();
    if (configuredPassword != null) {
      if (configuredPassword.length() < FieldCheck.PASSWORD_MIN) {
        throw new IOException(
            "RELAIS_ADMIN_PASSWORD has fewer than " + FieldCheck.PASSWORD_MIN + " characters");
      }
      accounts.create(
          Accounts.FIRST, Role.ADMINISTRATOR, configuredPassword, node.clock().instant());
      return null;
    }
    if (knownPassword) {
      return "Within an hour, sign in as 'admin' with the password 'public', then choose your own"
          + " password";
    }
    String generatedPassword = Accounts.randomPassword();
    if (!accounts.create(
        Accounts.FIRST, Role.ADMINISTRATOR, generatedPassword, node.clock().instant())) {
      return null; // another node created the account first and reported its password
    }
    return "The first password of the account 'admin' is "
        + (data == null ? generatedPassword : "in " + write(data, generatedPassword));
  }

  private static Path write(Path data, String password) throws IOException {
    Path file = data.resolve(PASSWORD_FILE).toAbsolutePath().normalize();
    Files.deleteIfExists(file);
    try (FileChannel out =
        PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      out.write(ByteBuffer.wrap((password + "\n").getBytes(StandardCharsets.UTF_8)));
    }
    return file;
  }

  @Override
  public InetSocketAddress bound() {
    return server.address();
  }

  @Override
  public @Nullable String firstSignIn() {
    return firstSignIn;
  }

  private String address() {
    return Client.written(bound());
  }

  @Override
  public boolean isReady() {
    return members.state().equals(Members.READY);
  }

  // ---- everything except the API

  private static WebServer.Handler guarded(WebServer.Handler handler) {
    return exchange -> {
      ApiRouter.setSecurityHeaders(exchange);
      String method = exchange.getRequestMethod();
      if (method.equals("GET") || method.equals("HEAD")) {
        handler.handle(exchange);
      } else {
        problem(exchange, ApiException.methodNotAllowed("GET"));
      }
    };
  }

  private static void problem(Exchange exchange, ApiException failure) throws IOException {
    failure.headers().forEach(exchange.getResponseHeaders()::set);
    ApiRouter.send(exchange, failure.status(), failure.problem(), "application/problem+json");
  }

  private void metrics(Exchange exchange) throws IOException {
    if (!Locality.isLocal(exchange)) {
      Caller caller = caller(exchange);
      if (caller == null) {
        problem(
            exchange,
            ApiException.unauthorized("Metrics need a token, except on the node's own machine"));
        return;
      }
      try {
        caller.needs(Role.VIEWER, Scopes.METRICS);
      } catch (ApiException e) {
        problem(exchange, e);
        return;
      }
    }
    ApiRouter.send(
        exchange,
        200,
        metrics.scrape().getBytes(StandardCharsets.UTF_8),
        "text/plain; version=0.0.4; charset=utf-8");
  }

  private @Nullable Caller caller(Exchange exchange) {
    String token = ApiRouter.bearerToken(exchange);
    Caller caller = token == null ? null : tokens.caller(token, node.clock().instant());
    return caller == null || caller.mustChange() ? null : caller;
  }

  private void health(Exchange exchange, String state) throws IOException {
    boolean healthy = state.equals(Members.READY);
    Map<String, String> body =
        Map.of("status", healthy ? "up" : state, "node", broker.store().node());
    ApiRouter.send(exchange, healthy ? 200 : 503, body, "application/json");
  }

  @Override
  public void close() {

    server.close();
    if (tls != null) {
      tls.close();
    }

    if (resets != null) {
      resets.close();
    }

    signIns.close();
    sampler.close();

    if (otlp != null) {
      otlp.close();
    }
    traces.close();
    timer.shutdownNow();
  }
}
