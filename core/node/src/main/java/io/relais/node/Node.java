package io.relais.node;

import io.relais.api.Listener;
import io.relais.broker.Broker;
import io.relais.broker.access.BuiltInUsers;
import io.relais.broker.access.DecoySalts;
import io.relais.broker.access.Passwords;
import io.relais.broker.access.Rehashing;
import io.relais.broker.administration.Administration;
import io.relais.broker.connection.OpenListener;
import io.relais.broker.control.AccessRules;
import io.relais.broker.control.Bans;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.Explainer;
import io.relais.broker.control.RewriteRules;
import io.relais.broker.listener.ProxyTls;
import io.relais.cluster.ClusterControl;
import io.relais.cluster.Store;
import io.relais.node.authentication.AuthenticationSources;
import io.relais.node.authentication.CredentialChecks;
import io.relais.node.authentication.SourceOpener;
import io.relais.node.builtin.BacklogsFeature;
import io.relais.node.builtin.ClockWatch;
import io.relais.node.builtin.Isolation;
import io.relais.node.builtin.PermissionsFeature;
import io.relais.node.builtin.ReloadFeature;
import io.relais.node.builtin.SecretsFeature;
import io.relais.node.builtin.SetAsideFeature;
import io.relais.node.builtin.TenantsFeature;
import io.relais.node.config.ClusterConfiguration;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.config.StoreKind;
import io.relais.node.config.TlsConfiguration;
import io.relais.node.config.UsernameFrom;
import io.relais.node.configuration.ChangeReview;
import io.relais.node.configuration.ConfigurationEndpoints;
import io.relais.node.configuration.IsolatedCopy;
import io.relais.node.configuration.LiveConfiguration;
import io.relais.node.configuration.OriginMigration;
import io.relais.node.configuration.Reloads;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.context.ApiParts;
import io.relais.node.context.FeatureContext;
import io.relais.node.context.FeatureHost;
import io.relais.node.declared.Declarations;
import io.relais.node.extension.NodeBroker;
import io.relais.node.extension.Plugins;
import io.relais.node.extension.RunningPlugins;
import io.relais.node.feature.Features;
import io.relais.node.feature.Stage;
import io.relais.node.listener.Listeners;
import io.relais.node.listener.PortAdvice;
import io.relais.node.listener.ServingListener;
import io.relais.node.loader.ConfigurationSchema;
import io.relais.node.loader.Loaded;
import io.relais.node.secrets.KeyExchange;
import io.relais.node.secrets.Keyring;
import io.relais.node.secrets.PeerKeyExchange;
import io.relais.node.secrets.Secrets;
import io.relais.node.settings.OutgoingProxy;
import io.relais.node.settings.QueuesAndStreams;
import io.relais.node.settings.Settings;
import io.relais.node.store.Backups;
import io.relais.node.store.Stores;
import io.relais.node.tenant.MissingListeners;
import io.relais.node.tenant.MovedMounts;
import io.relais.node.tenant.TenantMembers;
import io.relais.rest.AuditLog;
import io.relais.rest.CatchUp;
import io.relais.rest.NodeRpc;
import io.relais.rest.http.Refusals;
import io.relais.runtime.Clock;
import io.relais.runtime.Closeables;
import io.relais.runtime.WebService;
import io.relais.storage.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running node. This is the only place that creates its parts and connects them.
///
/// Owner: the caller that started it, who must close it.
public final class Node implements FeatureHost, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);
  private static final int PASSWORD_THREADS = 2;

  private final NodeOptions options;
  private final RunningPlugins plugins;
  private final StartupConfiguration startup;
  private final List<AutoCloseable> closedAfter;
  private final Broker broker;
  private final Listeners listeners;
  private final TenantMembers tenantMembers;
  private final Features features = new Features();
  private final Clock clock;
  private final IsolatedCopy isolatedCopy;
  private volatile boolean ready;

  // Set by open(). These fields stay null if open() fails before setting them.
  private @Nullable Controls controls;
  private @Nullable Secrets secrets;
  private @Nullable ApiParts api;
  private @Nullable Backups backups;
  private @Nullable LiveConfiguration live;
  private @Nullable AdminListener admin;
  private volatile @Nullable NodeBroker handle;

  /// The controls that operators can change at runtime.
  public record Controls(
      AccessRules rules, RewriteRules rewrites, Bans bans, Explainer explainer) {}

  /// Starts a node and opens its listeners.
  ///
  /// @param given the loaded configuration, whose values override values set through the API
  /// @throws IOException with a message that names the address or file at fault. Nothing is left
  ///   running in that case
  public static Node start(Loaded given, Clock clock, NodeOptions options) throws IOException {
    return start(given, clock, options, FeatureFactories.onClassPath());
  }

  static Node start(
      Loaded given, Clock clock, NodeOptions options, List<FeatureFactory<?>> factories)
      throws IOException {
    Plugins installed = given.schema().plugins();
    AdminListener.Launcher admin =
        options.hasAdmin()
            ? installed.require(
                AdminListener.Launcher.class,
                "The dashboard needs io.relais:relais-admin on the class path")
            : null;

    List<AutoCloseable> closedAfter = new ArrayList<>();
    var interrupter = new StartInterrupter();
    Consumer<Throwable> failed = options.failed().andThen(interrupter::onFailure);
    Store store;
    try {
      store =
          Stores.open(
              given.configuration(),
              installed,
              options.log(),
              options.memoryBytes(),
              closedAfter,
              failed);
    } catch (IOException e) {
      interrupter.end();
      throw PortAdvice.addTo(e, given, options.hasAdmin());
    } catch (RuntimeException e) {
      interrupter.end();
      throw e;
    }
    var passwords = new Passwords("relais-passwords-", PASSWORD_THREADS);
    closedAfter.add(passwords);
    var plugins =
        new RunningPlugins(
            installed, options.extensions(), given.configuration().limits().pluginTimeout());
    StartupConfiguration startup;
    Keyring keyring;
    KeyExchange exchange;
    try {
      Configuration keys = given.configuration();
      if (keys.proxy() != null) {
        closedAfter.add(
            WebService.useProxy(new OutgoingProxy(keys.proxy(), given.sources().environment())));
      }
      keyring = Keyring.open(keys.secrets(), keys.store() == StoreKind.DISK ? keys.data() : null);
      exchange = PeerKeyExchange.start(store, keyring);
      startup =
          StartupConfiguration.of(
              given, store, keyring, options, new SourceOpener(passwords, plugins), factories);
    } catch (IOException | RuntimeException e) {
      try {
        interrupter.end();
      } finally {
        Closeables.closeAll(List.of(store, plugins));
        Closeables.closeAll(closedAfter);
      }
      throw e;
    }

    closedAfter.addAll(List.of(startup.sources(), plugins));
    var node = new Node(clock, options, plugins, startup, store, closedAfter);
    try {
      try {
        node.open(factories, admin, keyring, exchange);
      } finally {
        interrupter.end(); // if the store failed, report that instead of the exception it caused
      }
    } catch (IOException e) {
      node.close();
      throw PortAdvice.addTo(e, startup.loaded(), options.hasAdmin());
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
    return node;
  }

  private Node(
      Clock clock,
      NodeOptions options,
      RunningPlugins plugins,
      StartupConfiguration startup,
      Store store,
      List<AutoCloseable> closedAfter) {
    this.clock = clock;
    this.options = options;
    this.plugins = plugins;
    this.startup = startup;
    this.closedAfter = closedAfter;
    Configuration configuration = startup.loaded().configuration();
    isolatedCopy = new IsolatedCopy(configuration.usesIsolatedCopy(), store);
    AuthenticationSources sources = startup.sources();
    broker =
        new Broker(
            Settings.node(configuration, options.memoryBytes(), options.usesEpoll()),
            Settings.broker(configuration),
            store,
            Settings.storeLimits(configuration.limits(), isOnDisk(), options.memoryBytes()),
            sources.begin(store.users()),
            options.policy(),
            options.version());
    Administration administration = broker.administration();
    var rehashing =
        new Rehashing(
            change -> storeHash(administration, change),
            name -> Declarations.isDeclared(DocumentStore.of(administration), "users", name));
    closedAfter.add(rehashing);
    sources.rehashBy(rehashing);
    sources.acceptScram(new DecoySalts(store.documents(), administration::submit));
    sources.onChange(administration.access()::recheckCredentials);
    listeners =
        new Listeners(
            broker, clock, options.extensions().tls(), startup.loaded().schema().plugins());
    tenantMembers =
        new TenantMembers(
            DocumentStore.of(administration),
            new TenantMembers.KnownUsers(
                () ->
                    Stream.concat(store.users().names().stream(), users().namesInFile().stream())
                        .toList(),
                name -> store.users().groups(name)));
  }

  private void open(
      List<FeatureFactory<?>> factories,
      AdminListener.@Nullable Launcher launcher,
      Keyring keyring,
      KeyExchange exchange)
      throws IOException {
    Configuration configuration = startup.loaded().configuration();
    Administration administration = broker.administration();
    Store store = administration.store();
    OriginMigration.store(administration);
    Stores.setSyncInterval(store, configuration);
    var context = new FeatureContext(this, features);
    secrets = context.require(unused -> new SecretsFeature(context, keyring, exchange)).secrets;
    backups = new Backups(administration, data(), secrets, features, clock);
    startup.sources().keepChecking(new CredentialChecks(administration));
    openControls(startup.loaded());
    // If the settings made through the API conflict with this node's configuration, the node has
    // started without them. Do not apply the `queues` and `streams` settings then, because that
    // would pause the queues and streams that were defined through the API.
    if (startup.conflict() == null) {
      QueuesAndStreams.follow(configuration, administration);
    }
    live = liveConfiguration(keyring);
    api = apiParts();
    context.require(unused -> new ReloadFeature(context, startup.loaded().sources().file()));
    context.require(Isolation::new);
    context.require(unused -> new ClockWatch(context, controls().bans()));
    context.metrics(backups::measure);
    context.require(unused -> new TenantsFeature(context, tenantMembers, controls().rules()));
    context.require(PermissionsFeature::new);
    context.require(BacklogsFeature::new);
    context.require(SetAsideFeature::new);
    for (FeatureFactory<?> factory : factories) {
      context.require(factory);
    }
    admin = launcher == null ? null : launcher.open(this);
    options.beforeClients().accept(this);

    ClusterControl control = store.control();
    if (control != null) {
      control.awaitLinks();
    }
    if (!plugins.guards().isEmpty()) {
      plugins.start(handle());
    }
    boolean holdsClients = options.extensions().holdsClients();
    broker.holdClients(holdsClients);
    if (!holdsClients) {
      features.enter(Stage.OPENING);
    }
    listeners.follow(configuration, configuration);
    ClusterConfiguration cluster = configuration.cluster();
    if (control != null && cluster != null) {
      control.serve(
          new ClusterControl.Service(
              () -> listeners.clientAddress(store.node(), cluster), this::sendClientsAway));
      listeners.readiness.start();
    }
    ready = !holdsClients;
    if (store.isShared()) {
      administration.documentChanges().start();
    }
    configuration.listeners().stream()
        .filter(listener -> !startup.sources().areConfigured(listener.name()))
        .forEach(Node::warnIfClosed);
  }

  private LiveConfiguration liveConfiguration(Keyring keyring) {
    return new LiveConfiguration(
        startup.loaded(),
        startup.stored(),
        startup.conflict(),
        new LiveConfiguration.Parts(
            broker,
            listeners,
            startup.sources(),
            keyring,
            tenantMembers,
            controls().rules(),
            controls().rewrites(),
            features,
            isolatedCopy,
            options.memoryBytes(),
            options.onLog()));
  }

  private ApiParts apiParts() {
    Administration administration = broker.administration();
    var audit = new AuditLog(administration);
    var rpc = new NodeRpc(administration.store());
    var review =
        new ChangeReview(
            running(),
            tenantMembers,
            controls().rules(),
            controls().bans(),
            features,
            administration.access(),
            administration.store());
    return new ApiParts(
        audit,
        rpc,
        new CatchUp(administration, rpc, clock),
        new Refusals(),
        new ConfigurationEndpoints(running(), administration, schema(), secrets(), review, audit));
  }

  /// Returns the node's interface for plugins and embedding programs. It is created on first use,
  /// so it costs nothing if it is not needed. The first call must happen before the listeners open.
  public NodeBroker handle() {
    NodeBroker known = handle;
    if (known == null) {
      known = new NodeBroker(broker, options.memoryBytes());
      handle = known;
    }
    return known;
  }

  /// Starts admitting clients, if the embedding program has held them back with
  /// [io.relais.node.extension.HostExtensions#holdsClients].
  public void admitClients() {
    features.enter(Stage.OPENING);
    broker.holdClients(false);
    ready = true;
  }

  /// Disconnects clients, and stops bridges and sources. The rest of the node runs until [#close].
  public void closeClients() throws InterruptedException {
    ready = false;
    features.enter(Stage.DRAINING);
    broker.closeClients();
  }

  private void sendClientsAway() {
    // first close the listeners that have `only-when-ready` set, or a load balancer would send the
    // clients back here
    var unused = listeners.followReadiness();
    broker.sendClientsAway();
  }

  /// Activates everything that decides what a client may do.
  private void openControls(Loaded loaded) throws IOException {
    Configuration configuration = loaded.configuration();
    Administration administration = broker.administration();
    administration
        .access()
        .setPoliciesOfPlugins(plugins.openAuthorizers(configuration.authorization().authorizers()));
    administration
        .access()
        .setInterception(plugins.openInterceptors(configuration.interceptors().byName()));
    var rules =
        AccessRules.begin(
            administration,
            Settings.rules(configuration),
            LiveConfiguration.rulesOrigin(loaded),
            isolatedCopy.ruleRestriction(configuration));
    // access rules from the configuration were already checked when it was loaded
    if (!rules.areConfigured()) {
      MissingListeners.warnings(rules.asWritten().rules(), configuration).forEach(LOG::warn);
    }
    var bans = new Bans(administration);
    MovedMounts.checkAtStart(
        configuration,
        tenantMembers,
        rules.asWritten().rules(),
        bans.ids().stream().map(bans::get).filter(Objects::nonNull).toList());
    var rewrites =
        RewriteRules.begin(
            administration,
            Settings.rewrites(configuration),
            LiveConfiguration.rewriteOrigin(loaded));
    controls =
        new Controls(
            rules,
            rewrites,
            bans,
            new Explainer(administration, rules, users(), this::describeListeners));
    administration.measurements().setSlowLimits(Settings.slow(configuration));
  }

  /// Warns that nobody can connect to a listener while there are no users, unless the listener
  /// accepts local anonymous clients or takes user names from certificates or pre-shared keys.
  private static void warnIfClosed(ListenerConfiguration listener) {
    TlsConfiguration tls = listener.tls();
    if (!listener.acceptsLocalAnonymous()
        && listener.proxyTls() != ProxyTls.USERNAME_FROM_CN
        && (listener.psk() == null || !listener.psk().identityAsUsername())
        && (tls == null || tls.usernameFrom() == UsernameFrom.NONE)) {
      LOG.warn(
          "Nobody can connect to {} yet, because there are no users and anonymous clients are"
              + " refused. Add a user with `relais ctl users add`.",
          listener.name());
    }
  }

  /// Stores a rehashed password. If this fails, the next login tries again.
  private static void storeHash(Administration administration, Command.ChangeUser change) {
    try {
      var unused = administration.submit(change);
    } catch (IllegalStateException e) {
      LOG.debug("The node stopped before a password was rehashed: {}", e.getMessage());
    }
  }

  /// Reloads the configuration, and applies the changes that need no restart. Errors are only
  /// logged. May be called from any thread that may block.
  public void reload() {
    reloads().reload();
  }

  public Reloads reloads() {
    return api().configuration().reloads();
  }

  public NodeOptions options() {
    return options;
  }

  @Override
  public Broker broker() {
    return broker;
  }

  public Controls controls() {
    return Objects.requireNonNull(controls);
  }

  public Features features() {
    return features;
  }

  @Override
  public ApiParts api() {
    return Objects.requireNonNull(api);
  }

  @Override
  public Secrets secrets() {
    return Objects.requireNonNull(secrets);
  }

  @Override
  public Backups backups() {
    return Objects.requireNonNull(backups);
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public @Nullable Path data() {
    return isOnDisk() ? startup.loaded().configuration().data() : null;
  }

  @Override
  public RunningPlugins plugins() {
    return plugins;
  }

  public BuiltInUsers users() {
    return startup.sources().users();
  }

  public TenantMembers tenantMembers() {
    return tenantMembers;
  }

  @Override
  public RunningConfiguration running() {
    return Objects.requireNonNull(live);
  }

  /// Returns the configuration, including changes made through the API.
  public Configuration configuration() {
    return running().configuration();
  }

  public ConfigurationSchema schema() {
    return startup.loaded().schema();
  }

  @Override
  public boolean isIsolated() {
    return isolatedCopy.isIsolated();
  }

  @Override
  public long memoryBytes() {
    return options.memoryBytes();
  }

  @Override
  public boolean hasAdmin() {
    return options.hasAdmin();
  }

  public boolean isOnDisk() {
    return startup.loaded().configuration().store() == StoreKind.DISK;
  }

  /// Returns the admin listener, or null if [NodeOptions#hasAdmin] is false.
  public @Nullable AdminListener admin() {
    return admin;
  }

  @Override
  public List<ServingListener> serving() {
    return listeners.serving();
  }

  @Override
  public List<Listener> describeListeners() {
    return serving().stream()
        .map(listener -> listener.toApi(broker.administration().store().node()))
        .toList();
  }

  public List<OpenListener> openListeners() {
    return listeners.handles();
  }

  /// Disconnects the clients and stops the node. A cluster node first sends its clients to the
  /// other nodes. This takes a few seconds at most.
  @Override
  public void close() {
    Optional.ofNullable(handle).ifPresent(NodeBroker::awaitPublished);
    features.enter(Stage.DRAINING);
    ClusterControl control = broker.administration().store().control();
    if (control != null) {
      control.drainToStop();
    }
    stop();
  }

  /// Stops the node as if it had crashed, without notifying its clients or the other nodes.
  public void kill() {
    features.enter(Stage.DRAINING);
    broker.cutClients();
    stop();
  }

  private void stop() {
    ready = false;
    listeners.readiness.close();
    broker.administration().documentChanges().close();
    if (admin != null) {
      admin.close();
    }
    if (controls != null) {
      controls.bans.close();
    }
    features.close();
    broker.close();
    features.enter(Stage.STOPPED);
    Optional.ofNullable(handle).ifPresent(NodeBroker::close);
    Closeables.closeAll(closedAfter);
  }
}
