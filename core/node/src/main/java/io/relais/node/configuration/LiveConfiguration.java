package io.relais.node.configuration;

import io.relais.api.ConfigurationChange;
import io.relais.api.ConfigurationKey;
import io.relais.api.ConfigurationRevision;
import io.relais.api.Problem.FieldError;
import io.relais.broker.Broker;
import io.relais.broker.control.AccessRules;
import io.relais.broker.control.Revisions;
import io.relais.broker.control.RewriteRules;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.cluster.Store;
import io.relais.node.authentication.AuthenticationSources;
import io.relais.node.config.Configuration;
import io.relais.node.config.LogConfiguration;
import io.relais.node.config.StoreKind;
import io.relais.node.feature.Features;
import io.relais.node.listener.Listeners;
import io.relais.node.loader.ConfigurationSchema;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.node.loader.KnownKey;
import io.relais.node.loader.Loaded;
import io.relais.node.loader.Origin;
import io.relais.node.loader.Setting;
import io.relais.node.loader.SettingSecrets;
import io.relais.node.loader.StoreLimitKeys;
import io.relais.node.loader.Stored;
import io.relais.node.secrets.Keyring;
import io.relais.node.settings.QueuesAndStreams;
import io.relais.node.settings.Settings;
import io.relais.node.settings.TenancySettings;
import io.relais.node.store.Stores;
import io.relais.node.tenant.TenantMembers;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.Spelling;
import io.relais.spi.SetBy;
import io.relais.storage.Command;
import io.relais.storage.StoreLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// Holds the current configuration, and applies changes without a restart.
///
/// Owner: any thread, guarded by this object's lock. `desired` is the newest configuration.
/// Settings that need a restart keep their value from `start`.
public final class LiveConfiguration implements RunningConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(LiveConfiguration.class);
  private static final String RULES = "authorization.rules";
  private static final String REWRITE = "rewrite";
  private static final String NONE = "(none)";

  /// Matches the settings that are limits of a tenant. An environment variable may override such a
  /// limit without preventing the API from setting the tenant's other settings.
  private static final Pattern TENANT_LIMIT =
      Pattern.compile("tenants\\.[^.]+\\.(connections|sessions|queues|stored-bytes|rates\\..+)");

  public static final String CONFIG_REJECTED_WARNING =
      "Revision {} of the cluster-wide configuration cannot be applied to this node and has no effect here: {}";

  /// The parts of the node that a change of the configuration affects.
  ///
  /// @param memoryBytes how much of the heap the node may use
  /// @param onLog receives the `log` section when it has changed
  public record Parts(
      Broker broker,
      Listeners listeners,
      AuthenticationSources sources,
      Keyring keyring,
      TenantMembers tenantMembers,
      AccessRules rules,
      RewriteRules rewrites,
      Features features,
      IsolatedCopy isolatedCopy,
      long memoryBytes,
      Consumer<LogConfiguration> onLog) {}

  private final Loaded start;
  private final ConfigurationSchema schema;
  private final Keyring keyring;
  private final Parts parts;
  private final Broker broker;
  private final Listeners listeners;
  private final AuthenticationSources sources;
  private Loaded desired;
  private Stored stored;
  private @Nullable String rejectionReason;

  /// @param stored the values that the API had set when the node started
  /// @param rejectionReason why the node has started without these values, or null if it uses them
  public LiveConfiguration(
      Loaded start, Stored stored, @Nullable String rejectionReason, Parts parts) {
    this.start = start;
    this.schema = start.schema();
    this.desired = start;
    this.stored = stored;
    this.rejectionReason = rejectionReason;
    this.parts = parts;
    this.keyring = parts.keyring();
    this.broker = parts.broker();
    this.listeners = parts.listeners();
    this.sources = parts.sources();
  }

  // ---- current values

  @Override
  public synchronized Configuration configuration() {
    return desired.configuration();
  }

  @Override
  public synchronized List<String> warnings() {
    return desired.warnings();
  }

  @Override
  public synchronized @Nullable String rejectionReason() {
    return rejectionReason;
  }

  @Override
  public synchronized @Nullable String unappliedLimits() {
    Map<String, String> clusterLimits = differingClusterLimits();
    Map<String, Setting> local = clusterLimits.isEmpty() ? Map.of() : byKey(desired);
    List<String> all = new ArrayList<>();
    clusterLimits.forEach(
        (key, value) ->
            all.add(
                "%s is %s in the cluster, but %s on this node"
                    .formatted(
                        key,
                        value,
                        Objects.requireNonNullElse(value(local.get(key), false), NONE))));
    return all.isEmpty() ? null : String.join(", ", all);
  }

  /// Returns the cluster's store limits that differ from this node's configured limits, and apply
  /// instead of them.
  private Map<String, String> differingClusterLimits() {
    Store store = broker.administration().store();
    return store.isShared()
        ? StoreLimitKeys.differing(store.limits(), storeLimits(desired.configuration().limits()))
        : Map.of();
  }

  @Override
  public synchronized List<ConfigurationKey> keys(boolean whole) {
    Map<String, Setting> before = byKey(start);
    Map<String, Setting> now = byKey(desired);
    differingClusterLimits()
        .forEach(
            (key, value) ->
                now.computeIfPresent(
                    key, (unused, local) -> new Setting(key, value, local.origin())));
    Set<String> names = new LinkedHashSet<>(now.keySet());
    names.addAll(before.keySet());
    List<ConfigurationKey> keys = new ArrayList<>();
    for (String name : names) {
      KnownKey known = known(name, now.containsKey(name) ? now : before);
      Setting next = now.get(name);
      boolean needsRestart = known.effect() == Effect.RESTART;
      Setting shown = needsRestart ? before.get(name) : next;
      if (shown == null && next == null) {
        continue; // the setting belonged to a list entry that has since been removed
      }
      keys.add(toConfigurationKey(known, shown, needsRestart ? next : shown, whole));
    }
    return keys;
  }

  private ConfigurationKey toConfigurationKey(
      KnownKey known, @Nullable Setting shown, @Nullable Setting next, boolean whole) {
    Setting from = next == null ? Objects.requireNonNull(shown) : next;
    String problem = schema.problemWithSetting(known.key());
    if (problem == null && isShared()) {
      problem = schema.problemWithSharing(known.key());
    }
    String elsewhere = problem == null ? setElsewhere(known.key()) : null;
    if (elsewhere != null) {
      problem = "is set in " + elsewhere + ", which takes precedence";
    }
    String value = value(shown, whole);
    String after = value(next, whole);
    Origin origin = from.origin();
    Origin.InFile place = origin instanceof Origin.InFile inFile ? inFile : null;
    return new ConfigurationKey(
        known.key(),
        value,
        Objects.equals(value, after) ? null : Objects.requireNonNullElse(after, NONE),
        switch (origin) {
          case Origin.Standard unused -> "default";
          case Origin.InFile unused -> "file";
          case Origin.Api unused -> "api";
          case Origin.Environment unused -> "environment";
          case Origin.Option unused -> "option";
        },
        where(origin),
        place == null ? null : place.file(),
        place == null ? null : (Integer) place.line(),
        known.list(),
        known.type(),
        known.unit(),
        known.standard(),
        known.effect().word(),
        Spelling.kebab(known.setBy()),
        problem == null,
        problem,
        known.secret(),
        known.meaning());
  }

  private static @Nullable String where(Origin origin) {
    return switch (origin) {
      case Origin.Standard unused -> null;
      case Origin.Environment environment -> environment.name();
      case Origin.InFile unused -> origin.toString();
      case Origin.Api unused -> origin.toString();
      case Origin.Option unused -> origin.toString();
    };
  }

  private static @Nullable String value(@Nullable Setting setting, boolean whole) {
    if (setting == null || setting.value().equals(NONE)) {
      return null;
    }
    return whole && setting.origin() instanceof Origin.Api ? setting.written() : setting.value();
  }

  private static @Nullable String written(@Nullable Setting setting) {
    return setting == null || setting.value().equals(NONE) ? null : setting.written();
  }

  private KnownKey known(String key, Map<String, Setting> settings) {
    return schema
        .key(key, type -> written(settings.get(type)))
        .orElseThrow(() -> new IllegalStateException("A setting is no key: " + key));
  }

  private static Map<String, Setting> byKey(Loaded loaded) {
    Map<String, Setting> byKey = new LinkedHashMap<>();
    loaded.settings().forEach(setting -> byKey.put(setting.key(), setting));
    return byKey;
  }

  @Override
  public @Nullable String problemWithSetting(String key, JsonNode value) {
    String problem = schema.problemWithSetting(key, value);
    return problem == null && isShared() ? schema.problemWithSharing(key) : problem;
  }

  private boolean isShared() {
    return broker.administration().store().isShared();
  }

  @Override
  public boolean isForScopes(String key) {
    return schema.key(key).map(KnownKey::setBy).orElse(SetBy.FILE) == SetBy.SCOPE;
  }

  @Override
  public JsonNode shown(String key, JsonNode value) {
    return schema.shown(key, value);
  }

  @Override
  public synchronized @Nullable String setElsewhere(String key) {
    return origin(desired, key)
        .filter(origin -> !(origin instanceof Origin.Api))
        .map(Origin::toString)
        .orElse(null);
  }

  @Override
  public synchronized boolean isSet(String key) {
    return origin(desired, key).isPresent();
  }

  /// Returns where a setting or one of its nested settings was set, or empty if all have their
  /// defaults.
  private static Optional<Origin> origin(Loaded loaded, String key) {
    String prefix = key + ".";
    return loaded.settings().stream()
        .filter(setting -> !(setting.origin() instanceof Origin.Standard))
        .filter(setting -> setting.key().equals(key) || setting.key().startsWith(prefix))
        .filter(
            setting ->
                setting.origin() instanceof Origin.InFile
                    || !TENANT_LIMIT.matcher(setting.key()).matches())
        .map(Setting::origin)
        .findFirst();
  }

  /// Returns where the access rules are set: in the file, or in a source that overrides the file.
  /// Returns null if they are not configured, in which case the API may set them.
  public static @Nullable String rulesOrigin(Loaded loaded) {
    return origin(loaded, RULES).map(Origin::toString).orElse(null);
  }

  /// Like [#rulesOrigin], but for the topic rewrite rules.
  public static @Nullable String rewriteOrigin(Loaded loaded) {
    return origin(loaded, REWRITE).map(Origin::toString).orElse(null);
  }

  // ---- changes

  @Override
  public synchronized Plan plan(long revision, Map<String, JsonNode> values)
      throws ConfigRejectedException {
    Plan plan = plan(desired, stored(schema, isShared(), revision, values), () -> {});
    Store store = broker.administration().store();
    if (store.isShared()) {
      // Find the new values by comparing them with the stored values. The plan's list of changes is
      // not enough: it omits a value that equals the default, although that value is stored.
      Map<String, JsonNode> before = stored(schema, store, keyring).values();
      for (Map.Entry<String, JsonNode> entry : values.entrySet()) {
        if (!entry.getValue().equals(before.get(entry.getKey()))) {
          String key =
              schema.newKeyIn(entry.getKey(), entry.getValue(), store.format()).orElse(null);
          if (key != null) {
            throw new ConfigRejectedException(
                List.of(new FieldError(key, "cannot be set: " + Store.NOT_FINALIZED)));
          }
        }
      }
    }
    return plan;
  }

  /// Returns the values set through the API.
  public static Stored stored(ConfigurationSchema schema, Store store, Keyring keyring) {
    ConfigurationRevision newest = Revisions.newest(store.documents().all(Revisions.COLLECTION));
    return newest == null || newest.values() == null
        ? Stored.NONE
        : stored(
            schema,
            store.isShared(),
            newest.number(),
            new SettingSecrets(schema)
                .replace(
                    newest.values(),
                    (unused, value) -> keyring.decrypt(value, store.documents()::all)));
  }

  /// Returns the settings that were set through the API, but that this node ignores, such as
  /// machine-specific settings in a cluster. These are the ones that are missing from `stored`.
  public static List<String> leftOut(Stored stored, Store store) {
    ConfigurationRevision newest = Revisions.newest(store.documents().all(Revisions.COLLECTION));
    Set<String> inEffect = stored.values().keySet();
    return newest == null || newest.values() == null
        ? List.of()
        : newest.values().keySet().stream()
            .filter(key -> !inEffect.contains(key))
            .sorted()
            .toList();
  }

  /// Returns the values set through the API that apply to this node. In a cluster, it omits
  /// machine-specific values, which a node may still have from before it joined.
  private static Stored stored(
      ConfigurationSchema schema, boolean isShared, long revision, Map<String, JsonNode> values) {
    Map<String, JsonNode> inEffect = new HashMap<>(new SettingSecrets(schema).usable(values));
    if (isShared) {
      inEffect.keySet().removeIf(key -> schema.problemWithSharing(key) != null);
    }
    return new Stored(revision, inEffect);
  }

  @Override
  public synchronized Plan reload() throws ConfigRejectedException {
    Loaded fromFile;
    try {
      // Validate the file on its own, because at its next start the node must do so before it can
      // read the values set through the API.
      fromFile = start.again(Stored.NONE);
    } catch (InvalidConfiguration e) {
      throw new ConfigRejectedException(e);
    }
    return plan(
        fromFile,
        stored(schema, broker.administration().store(), keyring),
        () -> parts.tenantMembers().record(configuration()));
  }

  /// Applies the values that were set through the API on another node. It does not set the store's
  /// limits, because that node has already set them for the whole cluster.
  @Override
  public synchronized void follow() {
    Stored next = stored(schema, broker.administration().store(), keyring);
    if (next.equals(stored)) {
      return;
    }
    try {
      LOG.info("Revision {} of the configuration was made on another node", next.revision());
      change(desired, desired.withStored(next, parts.isolatedCopy().recordedTenants()), next);
      // record which users, groups and listeners belong to tenants, because this node's file
      // may add members that the other node does not know
      parts.tenantMembers().record(desired.configuration());
    } catch (IOException | InvalidConfiguration e) {
      LOG.warn(CONFIG_REJECTED_WARNING, next.revision(), e.getMessage());
      rejectionReason = e.getMessage();
    }
  }

  /// @param sources the loaded configuration that supplies the contents of the file
  private Plan plan(Loaded sources, Stored next, Runnable afterChange)
      throws ConfigRejectedException {
    Loaded loaded;
    try {
      loaded = sources.withStored(next, parts.isolatedCopy().recordedTenants());
    } catch (InvalidConfiguration e) {
      throw new ConfigRejectedException(e);
    }
    Loaded base = desired;
    List<ConfigurationChange> changes = changes(base, loaded);
    return new Plan() {
      @Override
      public Configuration configuration() {
        return loaded.configuration();
      }

      @Override
      public List<ConfigurationChange> changes() {
        return changes;
      }

      @Override
      public void apply() throws IOException {
        change(base, loaded, next);
        changeLimits(base.configuration().limits(), loaded.configuration().limits());
        afterChange.run();
      }
    };
  }

  private List<ConfigurationChange> changes(Loaded from, Loaded to) {
    Map<String, Setting> before = byKey(from);
    Map<String, Setting> after = byKey(to);
    Set<String> names = new LinkedHashSet<>(after.keySet());
    names.addAll(before.keySet());
    List<ConfigurationChange> changes = new ArrayList<>();
    for (String name : names) {
      Setting was = before.get(name);
      Setting becomes = after.get(name);
      if (!Objects.equals(written(was), written(becomes))) {
        changes.add(
            new ConfigurationChange(
                name,
                value(was, false),
                value(becomes, false),
                known(name, becomes == null ? before : after).effect().word()));
      }
    }
    return List.copyOf(changes);
  }

  private synchronized void change(Loaded base, Loaded next, Stored nextStored) throws IOException {
    if (desired != base) {
      throw new IOException("somebody else changed the configuration at the same time; try again");
    }
    // Hold clients back during the change, because a new listener must not accept them before its
    // tenant is set. On a node that runs a backup restored with `--isolated`, the new listener must
    // also first get the deny rules of the listener that it replaces.
    boolean holds =
        !broker.holdsClients()
            && (parts.isolatedCopy().isIsolated()
                || !TenancySettings.areSame(next.configuration(), base.configuration()));
    if (holds) {
      broker.holdClients(true);
    }
    try {
      activate(base, next, nextStored);
    } finally {
      if (holds) {
        broker.holdClients(false);
      }
    }
  }

  private void activate(Loaded base, Loaded next, Stored nextStored) throws IOException {
    Configuration from = base.configuration();
    Configuration to = next.configuration();
    Runnable changeFeatures = parts.features().reconfigure(to);
    AuthenticationSources.Prepared prepared = sources.prepare(to);
    try {
      listeners.follow(to, start.configuration());
    } catch (IOException | RuntimeException e) {
      prepared.discard();
      throw e;
    }
    // From here on, nothing can fail. A new listener admits clients as soon as it has its
    // authentication sources, so its access rules come first.
    parts
        .rules()
        .change(Settings.rules(to), rulesOrigin(next), parts.isolatedCopy().ruleRestriction(to));
    prepared.use();
    broker.change(Settings.broker(to));
    Stores.setSyncInterval(broker.administration().store(), to);
    QueuesAndStreams.follow(to, broker.administration());
    parts.rewrites().change(Settings.rewrites(to), rewriteOrigin(next));
    changeFeatures.run();
    if (!from.metrics().slowSubscribers().equals(to.metrics().slowSubscribers())) {
      broker.administration().measurements().setSlowLimits(Settings.slow(to));
    }
    if (!from.log().equals(to.log())) {
      parts.onLog().accept(to.log());
    }
    broker.administration().store().wantLimits(storeLimits(to.limits()));
    desired = next;
    stored = nextStored;
    rejectionReason = null;
    next.warnings().stream()
        .filter(warning -> !base.warnings().contains(warning))
        .forEach(LOG::warn);
    logChanges(changes(base, next));
  }

  private StoreLimits storeLimits(LimitsConfiguration limits) {
    return Settings.storeLimits(
        limits, start.configuration().store() == StoreKind.DISK, parts.memoryBytes());
  }

  private void changeLimits(LimitsConfiguration from, LimitsConfiguration to) {
    StoreLimits limits = storeLimits(to);
    StoreLimits before = storeLimits(from);
    if (!limits.equals(before)) {
      Store store = broker.administration().store();
      // In a cluster, apply only the changed limits, because this node's other limits may differ
      // from the cluster's.
      StoreLimits next = store.isShared() ? store.limits().withChanges(before, limits) : limits;
      var unused = broker.administration().submit(new Command.SetLimits(next));
    }
  }

  /// Logs one line for each changed setting, but only one line for each changed list.
  private void logChanges(List<ConfigurationChange> changes) {
    Set<String> lists = new LinkedHashSet<>();
    for (ConfigurationChange change : changes) {
      String list = known(change.key(), Map.of()).list();
      String restart =
          change.effect().equals(Effect.RESTART.word()) ? "; this needs a restart" : "";
      if (list != null) {
        lists.add(list + " changed" + restart);
        continue;
      }
      LOG.info(
          "Configuration: {} changed to {} from {}{}",
          change.key(),
          Objects.requireNonNullElse(change.after(), "nothing"),
          Objects.requireNonNullElse(change.before(), "nothing"),
          restart);
    }
    lists.forEach(list -> LOG.info("Configuration: {}", list));
  }
}
