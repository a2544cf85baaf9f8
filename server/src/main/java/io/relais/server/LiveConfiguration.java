package io.relais.server;

import io.relais.admin.Authorization;
import io.relais.admin.Revisions;
import io.relais.admin.Rewriting;
import io.relais.admin.RunningConfiguration;
import io.relais.api.ConfigurationChange;
import io.relais.api.ConfigurationKey;
import io.relais.api.ConfigurationRevision;
import io.relais.api.Problem.FieldError;
import io.relais.broker.Broker;
import io.relais.cluster.Store;
import io.relais.connectors.Connectors;
import io.relais.server.config.Configuration;
import io.relais.server.config.ConfigurationLoader;
import io.relais.server.config.Effect;
import io.relais.server.config.InvalidConfiguration;
import io.relais.server.config.KnownKey;
import io.relais.server.config.LimitsConfiguration;
import io.relais.server.config.Loaded;
import io.relais.server.config.Origin;
import io.relais.server.config.Problem;
import io.relais.server.config.Setter;
import io.relais.server.config.Setting;
import io.relais.server.config.Stored;
import io.relais.server.log.StderrLog;
import io.relais.storage.Command;
import io.relais.storage.StoreLimits;
import io.relais.telemetry.Telemetry;
import io.relais.telemetry.rule.Rule;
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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// The current configuration, and how it changes without a restart.
///
/// Owner: its lock. `wanted` is the newest configuration. Keys that need a restart still have their
/// value from `start`.
final class LiveConfiguration implements RunningConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(LiveConfiguration.class);
  private static final String RULES = "authorization.rules";
  private static final String REWRITE = "rewrite";
  private static final String NONE = "(none)";

  /// What the API can set since the newest cluster format, as `KEY=VALUE`. A node of the version
  /// before would ignore all values of the API because of one of them.
  private static final Pattern NEW_SETTINGS =
      Pattern.compile(
          "(bridges|queues|streams|telemetry\\.sources)\\."
              + "|(limits\\.queues|limits\\.stream-bytes|log\\.levels\\.connectors)="
              + "|telemetry\\.sinks\\.[^.]+\\.(type=(kafka|rabbitmq|redis)"
              + "|(topic|exchange|queue|stream|key|partition|format|max-length|sasl)=)");

  static final String UNFIT =
      "Revision {} of the configuration, which holds on all nodes, does not fit this one and has no"
          + " effect here: {}";

  private final Loaded start;
  private final boolean onDisk;
  private final Broker broker;
  private final Listeners listeners;
  private final AuthenticationSources sources;
  private final Authorization authorization;
  private final Rewriting rewriting;
  private final Telemetry telemetry;
  private final Connectors connectors;
  private Loaded wanted;
  private Stored stored;
  private @Nullable String unfit;

  LiveConfiguration(
      Beginning beginning,
      boolean onDisk,
      Broker broker,
      Listeners listeners,
      Authorization authorization,
      Rewriting rewriting,
      Telemetry telemetry,
      Connectors connectors) {
    this.start = beginning.loaded();
    this.wanted = start;
    this.stored = beginning.stored();
    this.unfit = beginning.unfit();
    this.onDisk = onDisk;
    this.broker = broker;
    this.listeners = listeners;
    this.sources = beginning.sources();
    this.authorization = authorization;
    this.rewriting = rewriting;
    this.telemetry = telemetry;
    this.connectors = connectors;
  }

  // ---- current values

  /// The newest configuration, including changes that need a restart.
  synchronized Configuration configuration() {
    return wanted.configuration();
  }

  /// Why this node cannot apply the values that the API has set on another node. Null: it can.
  synchronized @Nullable String unfit() {
    return unfit;
  }

  @Override
  public synchronized List<ConfigurationKey> keys(boolean whole) {
    Map<String, Setting> before = byKey(start);
    Map<String, Setting> now = byKey(wanted);
    Set<String> names = new LinkedHashSet<>(now.keySet());
    names.addAll(before.keySet());
    List<ConfigurationKey> keys = new ArrayList<>();
    for (String name : names) {
      KnownKey known = known(name);
      Setting next = now.get(name);
      boolean waits = known.effect() == Effect.RESTART;
      Setting shown = waits ? before.get(name) : next;
      if (shown == null && next == null) {
        continue; // an entry of a list that is shorter now
      }
      keys.add(told(known, shown, waits ? next : shown, whole));
    }
    return keys;
  }

  private ConfigurationKey told(
      KnownKey known, @Nullable Setting shown, @Nullable Setting next, boolean whole) {
    Setting from = next == null ? Objects.requireNonNull(shown) : next;
    String problem = KnownKey.problemWithSetting(known.key());
    if (problem == null && isShared()) {
      problem = KnownKey.problemWithSharing(known.key());
    }
    String elsewhere = problem == null ? setElsewhere(known.key()) : null;
    if (elsewhere != null) {
      problem = "is set in " + elsewhere + ", which decides";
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
          case Origin.Standard _ -> "default";
          case Origin.InFile _ -> "file";
          case Origin.Api _ -> "api";
          case Origin.Environment _ -> "environment";
          case Origin.Option _ -> "option";
        },
        where(origin),
        place == null ? null : place.file(),
        place == null ? null : (Integer) place.line(),
        known.list(),
        known.type(),
        known.unit(),
        known.standard(),
        known.effect().word(),
        known.setBy().word(),
        problem == null,
        problem,
        known.secret(),
        known.meaning());
  }

  private static @Nullable String where(Origin origin) {
    return switch (origin) {
      case Origin.Standard _ -> null;
      case Origin.Environment environment -> environment.name();
      case Origin.InFile _, Origin.Api _, Origin.Option _ -> origin.toString();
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

  private static KnownKey known(String key) {
    return KnownKey.of(key)
        .orElseThrow(() -> new IllegalStateException("A setting is no key: " + key));
  }

  private static Map<String, Setting> byKey(Loaded loaded) {
    Map<String, Setting> byKey = new LinkedHashMap<>();
    loaded.settings().forEach(setting -> byKey.put(setting.key(), setting));
    return byKey;
  }

  @Override
  public @Nullable String problemWithSetting(String key, JsonNode value) {
    String problem = KnownKey.problemWithSetting(key, value);
    return problem == null && isShared() ? KnownKey.problemWithSharing(key) : problem;
  }

  private boolean isShared() {
    return broker.administration().store().isShared();
  }

  @Override
  public boolean isForScopes(String key) {
    return KnownKey.of(key).map(KnownKey::setBy).orElse(Setter.FILE) == Setter.SCOPE;
  }

  @Override
  public JsonNode shown(String key, JsonNode value) {
    return KnownKey.shown(key, value);
  }

  @Override
  public synchronized @Nullable String setElsewhere(String key) {
    return origin(wanted, key)
        .filter(origin -> !(origin instanceof Origin.Api))
        .map(Origin::toString)
        .orElse(null);
  }

  /// Where a key or one of its subkeys was set, or empty.
  private static Optional<Origin> origin(Loaded loaded, String key) {
    return loaded.settings().stream()
        .filter(one -> one.key().equals(key) || one.key().startsWith(key + "."))
        .map(Setting::origin)
        .filter(origin -> !(origin instanceof Origin.Standard))
        .findFirst();
  }

  /// Where the rules are set in the file or in a source that overrides it; null: nowhere, so the
  /// API may set them.
  static @Nullable String rulesOrigin(Loaded loaded) {
    return origin(loaded, RULES).map(Origin::toString).orElse(null);
  }

  /// The same for rules that rewrite topics.
  static @Nullable String rewriteOrigin(Loaded loaded) {
    return origin(loaded, REWRITE).map(Origin::toString).orElse(null);
  }

  // ---- changes

  @Override
  public Rule rule(String name, JsonNode value) throws Unfit {
    try {
      return ConfigurationLoader.rule(name, value).rule(name);
    } catch (InvalidConfiguration e) {
      throw new Unfit(e.problems().stream().map(LiveConfiguration::error).toList());
    }
  }

  @Override
  public synchronized Plan plan(long revision, Map<String, JsonNode> values) throws Unfit {
    Plan plan = plan(stored(isShared(), revision, values));
    Store store = broker.administration().store();
    if (!store.isFinalized()) {
      // Not the plan's changes: a value that equals the default changes nothing, but is stored.
      Map<String, JsonNode> before = stored(store).values();
      for (Map.Entry<String, JsonNode> one : values.entrySet()) {
        if (!one.getValue().equals(before.get(one.getKey()))) {
          refuseNewSettings(one.getKey(), one.getValue());
        }
      }
    }
    return plan;
  }

  /// The API stores a list or a named entry as one value, so this looks at every key within.
  private static void refuseNewSettings(String key, JsonNode value) throws Unfit {
    if (NEW_SETTINGS.matcher(key + "=" + value.asString("")).lookingAt()) {
      throw new Unfit(List.of(new FieldError(key, "cannot be set: " + Store.NOT_FINALIZED)));
    }
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      refuseNewSettings(key + "." + field.getKey(), field.getValue());
    }
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      refuseNewSettings(key + "." + i, value.get(i));
    }
  }

  /// The values that the API has set.
  static Stored stored(Store store) {
    ConfigurationRevision newest = Revisions.newest(store.documents().all(Revisions.COLLECTION));
    return newest == null || newest.values() == null
        ? Stored.NONE
        : stored(store.isShared(), newest.number(), newest.values());
  }

  /// The keys that the API has set, and that are not among [#stored(Store)].
  static List<String> leftOut(Store store) {
    ConfigurationRevision newest = Revisions.newest(store.documents().all(Revisions.COLLECTION));
    Set<String> holding = stored(store).values().keySet();
    return newest == null || newest.values() == null
        ? List.of()
        : newest.values().keySet().stream().filter(key -> !holding.contains(key)).sorted().toList();
  }

  /// A cluster ignores values for a single machine, which a node may have from before it joined.
  private static Stored stored(boolean isShared, long revision, Map<String, JsonNode> values) {
    Map<String, JsonNode> holding = new HashMap<>(values);
    if (isShared) {
      holding.keySet().removeIf(key -> KnownKey.problemWithSharing(key) != null);
    }
    return new Stored(revision, holding);
  }

  @Override
  public synchronized Plan reload() throws Unfit {
    return plan(stored(broker.administration().store()));
  }

  /// Does not set the limits of the store: the node that made the change has done that for all.
  @Override
  public synchronized void follow() {
    Stored next = stored(broker.administration().store());
    if (next.equals(stored)) {
      return;
    }
    try {
      LOG.info("Revision {} of the configuration was made on another node", next.revision());
      change(wanted, ConfigurationLoader.load(start.sources(), next), next);
    } catch (IOException | InvalidConfiguration e) {
      LOG.warn(UNFIT, next.revision(), e.getMessage());
      unfit = e.getMessage();
    }
  }

  private Plan plan(Stored next) throws Unfit {
    Loaded loaded;
    try {
      loaded = ConfigurationLoader.load(start.sources(), next);
      // At its next start, the node checks the file before it can read the API's values.
      var _ = ConfigurationLoader.load(start.sources());
    } catch (InvalidConfiguration e) {
      throw new Unfit(e.problems().stream().map(LiveConfiguration::error).toList());
    }
    Loaded base = wanted;
    List<ConfigurationChange> changes = changes(base, loaded);
    return new Plan() {
      @Override
      public List<ConfigurationChange> changes() {
        return changes;
      }

      @Override
      public void apply() throws IOException {
        change(base, loaded, next);
        changeLimits(base.configuration().limits(), loaded.configuration().limits());
      }
    };
  }

  private static FieldError error(Problem problem) {
    if (problem.origin() instanceof Origin.Api api) {
      String message = problem.message();
      String beginning = api.key() + " ";
      return new FieldError(
          api.key(),
          message.startsWith(beginning) ? message.substring(beginning.length()) : message);
    }
    return new FieldError(problem.origin().toString(), problem.message());
  }

  private static List<ConfigurationChange> changes(Loaded from, Loaded to) {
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
                name, value(was, false), value(becomes, false), known(name).effect().word()));
      }
    }
    return List.copyOf(changes);
  }

  private synchronized void change(Loaded base, Loaded next, Stored nextStored) throws IOException {
    if (wanted != base) {
      throw new IOException("somebody else changed the configuration at the same time; try again");
    }
    Configuration from = base.configuration();
    Configuration to = next.configuration();
    AuthenticationSources.Prepared prepared =
        sources.prepare(from.authentication(), to.authentication());
    try {
      listeners.follow(to, start.configuration());
    } catch (IOException | RuntimeException e) {
      prepared.discard();
      throw e;
    }
    // From here on, nothing can fail.
    prepared.use();
    broker.change(Settings.broker(to));
    QueuesAndStreams.follow(to, broker.administration());
    authorization.change(Settings.rules(to), rulesOrigin(next));
    rewriting.change(Settings.rewrites(to), rewriteOrigin(next));
    telemetry.change(Settings.telemetry(to));
    connectors.change(Settings.connectors(to), to.limits().payloadBytes());
    if (!from.metrics().slowSubscribers().equals(to.metrics().slowSubscribers())) {
      broker.administration().measurements().setSlowLimits(Watched.slow(to));
    }
    if (!from.log().equals(to.log())) {
      StderrLog.follow(to.log());
    }
    wanted = next;
    stored = nextStored;
    unfit = null;
    next.warnings().stream()
        .filter(warning -> !base.warnings().contains(warning))
        .forEach(LOG::warn);
    tell(changes(base, next));
  }

  private void changeLimits(LimitsConfiguration from, LimitsConfiguration to) {
    StoreLimits limits = Settings.storeLimits(to, onDisk);
    if (!limits.equals(Settings.storeLimits(from, onDisk))) {
      var _ = broker.administration().submit(new Command.SetLimits(limits));
    }
  }

  /// Logs a line for each key, and one for each list.
  private static void tell(List<ConfigurationChange> changes) {
    Set<String> lists = new LinkedHashSet<>();
    for (ConfigurationChange change : changes) {
      String list = known(change.key()).list();
      if (list != null) {
        lists.add(list);
        continue;
      }
      LOG.info(
          "Configuration: {} becomes {}, from {}{}",
          change.key(),
          Objects.requireNonNullElse(change.after(), "nothing"),
          Objects.requireNonNullElse(change.before(), "nothing"),
          change.effect().equals(Effect.RESTART.word()) ? "; this needs a restart" : "");
    }
    lists.forEach(list -> LOG.info("Configuration: {} changed", list));
  }
}
