package io.relais.features.telemetry;

import io.relais.api.Board;
import io.relais.api.Explanation;
import io.relais.api.HistoryStatus;
import io.relais.broker.settings.BrokerSettings;
import io.relais.cluster.Store;
import io.relais.connectors.Destination;
import io.relais.features.alarms.AlarmsFeature;
import io.relais.features.telemetry.alarm.DeviceAvailability;
import io.relais.features.telemetry.alarm.EndedAlarms;
import io.relais.features.telemetry.alarm.RuleConditions;
import io.relais.features.telemetry.alarm.TelemetryHealth;
import io.relais.features.telemetry.board.BoardEndpoints;
import io.relais.features.telemetry.board.TileAlarms;
import io.relais.features.telemetry.board.TileDevices;
import io.relais.features.telemetry.database.Databases;
import io.relais.features.telemetry.history.HistoryRepair;
import io.relais.features.telemetry.historyapi.DatabaseExportEndpoints;
import io.relais.features.telemetry.historyapi.HistoryDeletionEndpoints;
import io.relais.features.telemetry.historyapi.HistoryEndpoints;
import io.relais.features.telemetry.historyapi.HistoryImportEndpoints;
import io.relais.features.telemetry.rule.DeviceRuleStore;
import io.relais.features.telemetry.rule.DeviceSinks;
import io.relais.features.telemetry.rule.PayloadViewer;
import io.relais.features.telemetry.rule.RuleChangeEndpoints;
import io.relais.features.telemetry.rule.RuleDatabases;
import io.relais.features.telemetry.rule.RuleSteps;
import io.relais.features.telemetry.rule.RuleWarnings;
import io.relais.features.telemetry.rule.TelemetryEndpoints;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.features.telemetry.service.TelemetryMetrics;
import io.relais.features.telemetry.stream.TelemetrySettings;
import io.relais.node.FeatureFactory;
import io.relais.node.config.Configuration;
import io.relais.node.config.SinkSection;
import io.relais.node.context.FeatureContext;
import io.relais.node.extension.RunningPlugins;
import io.relais.node.feature.Feature;
import io.relais.node.feature.HistoryKeeper;
import io.relais.node.feature.MessageInspector;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Trouble;
import io.relais.rest.AuditLog;
import io.relais.rest.Caller;
import io.relais.rest.Operations;
import io.relais.rules.history.Damage;
import io.relais.rules.history.Growth;
import io.relais.rules.history.History;
import io.relais.rules.history.NoHistory;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Backup;
import io.relais.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the data rules and sinks of the `telemetry` section, and serves the recorded values and the
/// boards (pages of tiles) that show them.
public final class TelemetryFeature implements Feature, MessageInspector, HistoryKeeper {
  public static final class Factory implements FeatureFactory<TelemetryFeature> {
    @Override
    public TelemetryFeature start(FeatureContext context) throws IOException {
      return new TelemetryFeature(context);
    }
  }

  private final FeatureContext context;
  private final Store store;
  private final AlarmsFeature alarms;
  private final Telemetry telemetry;
  private final RuleChangeEndpoints ruleChanges;
  private final HistoryEndpoints history;
  private final BoardEndpoints boards;
  private final DeviceRuleStore deviceRules;
  private final EndedAlarms endedAlarms;
  private volatile Function<@Nullable Caller, TileDevices> tileDevices = unused -> unused2 -> null;
  private volatile DeviceAvailability availability = DeviceAvailability.NONE;
  // null while the node waits for a configuration that it can apply
  private @Nullable TelemetrySettings configured;

  private TelemetryFeature(FeatureContext context) throws IOException {
    this.context = context;
    store = context.broker().store();
    alarms = context.require(new AlarmsFeature.Factory());
    TelemetrySettings settings = settings(context.configuration(), context.plugins());
    deviceRules = new DeviceRuleStore(context.documents());
    Path data = context.data();
    telemetry =
        new Telemetry(
            store,
            data == null ? null : data.resolve(DataDirectory.HISTORY),
            context.memoryBytes(),
            settings,
            alarms::openIncidents,
            context.clock());
    endedAlarms = new EndedAlarms(context.documents());
    if (context.isIsolated()) {
      telemetry.holdSinks();
    }
    // Apply nothing if this node has rejected the settings that were made through the API. The
    // remaining settings lack the data rules from the API, so applying them would pause
    // those rules and use the wrong retention.
    if (context.running().rejectionReason() == null) {
      try {
        apply(settings);
      } catch (RuntimeException e) {
        telemetry.close();
        throw e;
      }
    }
    history = new HistoryEndpoints(telemetry, context.clock());
    boards =
        new BoardEndpoints(
            context.broker(),
            history,
            () -> new TileAlarms(alarms.watches(), alarms.withoutSeries(), rules()),
            caller -> tileDevices.apply(caller),
            context.api().audit(),
            context.memoryBytes(),
            context.clock());
    ruleChanges =
        new RuleChangeEndpoints(
            context.broker(),
            context.running(),
            context.api(),
            telemetry,
            deviceRules,
            this::refresh);
    context.broker().documentChanges().follow(DeviceRuleStore.COLLECTION, this::refresh);
    context.broker().documentChanges().follow(DeviceRuleStore.SINK_TAGS, this::refresh);
    context.limits(telemetry::limits);
    context.setsAside(Destination.SINK, () -> context.configuration().telemetry().sinks().keySet());
    alarms.add(
        new RuleConditions(
            this::rules, telemetry::isNormal, telemetry::hasEnded, telemetry::areAlarmsCurrent));
    context.routes(this::addTo);
    context.declares(boards.declarable());
    context.alarms(TelemetryHealth.ALARMS, this::troubles);
    context.metrics(this::measure);
  }

  private void measure(Meters meters) {
    TelemetryMetrics.measure(telemetry.rules(), telemetry.sinks(), meters);
    Growth growth = telemetry.history().growth();
    if (growth != null) {
      TelemetryMetrics.measure(growth, meters);
    }
    HistoryStatus status = historyStatus();
    if (status != null) {
      TelemetryMetrics.measure(status, meters);
    }
  }

  private void addTo(Operations operations) {
    AuditLog audit = context.api().audit();
    Clock clock = context.clock();

    new TelemetryEndpoints(telemetry, store, context.running(), audit, clock).addTo(operations);
    history.addTo(operations);
    boards.addTo(operations);
    new HistoryDeletionEndpoints(telemetry, store, audit, clock).addTo(operations);
    new HistoryImportEndpoints(telemetry, store, audit).addTo(operations);
    new DatabaseExportEndpoints(telemetry, clock).addTo(operations);
    ruleChanges.addTo(operations);
  }

  private List<Trouble> troubles() {
    telemetry.setEnded(endedAlarms.index());
    telemetry.checkDevices(availability);
    return Stream.concat(
            telemetry.troubles().stream(), DeviceSinks.missing(telemetry.settings()).stream())
        .toList();
  }

  public List<Rule> rules() {
    return telemetry.settings().rules();
  }

  public History history() {
    return telemetry.history();
  }

  /// Writes the waiting messages of the selected measurements to the history.
  ///
  /// @return why a query of these measurements may be incomplete, or null
  public @Nullable String flushHistory(Predicate<String> measurements) {
    return telemetry.flushHistory(measurements);
  }

  public Databases databases() {
    return new RuleDatabases(telemetry, store, ruleChanges, context.api());
  }

  /// Returns the tiles of all boards.
  public List<Board.Tile> tiles() {
    return boards.tiles();
  }

  /// Sets where boards get their information about discovered devices.
  ///
  /// @param devices returns the devices for an API caller. The caller is null if the board is
  ///   viewed through a read-only link
  public void showOnTiles(Function<@Nullable Caller, TileDevices> devices) {
    tileDevices = devices;
  }

  /// Sets where `offline` conditions get the availability of devices.
  public void watchDevices(DeviceAvailability devices) {
    availability = devices;
  }

  public RuleChangeEndpoints ruleChanges() {
    return ruleChanges;
  }

  @Override
  public Runnable reconfigure(Configuration next) throws IOException {
    DeviceSinks.requireKept(telemetry.settings(), deviceRules.all(), next.telemetry());
    return () -> apply(settings(next, context.plugins()));
  }

  @Override
  public List<String> dataWarnings(Configuration from, Configuration to) {
    return RuleWarnings.of(from.telemetry(), to.telemetry());
  }

  private synchronized void apply(TelemetrySettings next) {
    configured = next;
    refresh();
  }

  private synchronized void refresh() {
    if (configured != null) {
      telemetry.change(configured.with(deviceRules.all(), deviceRules.sinkTags()));
    }
  }

  private static TelemetrySettings settings(Configuration configuration, RunningPlugins plugins) {
    var telemetry = configuration.telemetry();
    return new TelemetrySettings(
        telemetry.rules().entrySet().stream()
            .map(rule -> rule.getValue().rule(rule.getKey()))
            .toList(),
        telemetry.sinks().entrySet().stream()
            .map(sink -> sink(sink.getKey(), sink.getValue(), plugins))
            .toList(),
        Objects.requireNonNullElseGet(telemetry.history(), NoHistory::new),
        Objects.requireNonNullElse(telemetry.backlogBytes(), Long.MAX_VALUE),
        telemetry.backlogAge(),
        telemetry.libraries(),
        BrokerSettings.messageLimits(configuration.limits(), configuration.mqtt()),
        configuration.mqtt().topicOptions(),
        Set.of(),
        Map.of());
  }

  private static TelemetrySettings.NamedSink sink(
      String name, SinkSection sink, RunningPlugins plugins) {
    return new TelemetrySettings.NamedSink(
        name, sink.type(), plugins.guarded(sink.settings()), sink.batchPoints(), sink.batchTime());
  }

  @Override
  public MessageInspector.Viewer newViewer() {
    return new PayloadViewer(telemetry, store.births());
  }

  @Override
  public List<Explanation.Step> explain(String topic) {
    return RuleSteps.of(rules(), topic);
  }

  @Override
  public @Nullable HistoryStatus historyStatus() {
    HistoryRepair repair = telemetry.repair();
    return repair == null ? null : repair.status();
  }

  @Override
  public @Nullable String checkRemoval(String member) {
    HistoryRepair repair = telemetry.repair();
    return repair == null ? null : repair.checkRemoval(member);
  }

  @Override
  public @Nullable String checkBackup() throws IOException {
    if (telemetry.history().damages().stream().anyMatch(Damage::isInUse)) {
      throw ApiException.conflict(
          "The history is damaged, and a backup of it must not replace a good one. See the"
              + " history-damaged alarm, or back up with --without-history");
    }
    HistoryRepair repair = telemetry.repair();
    return repair == null ? null : repair.checkBackup();
  }

  @Override
  public @Nullable String describeGaps() throws IOException {
    telemetry.awaitLossCheck();
    return telemetry.history().describeGaps(unused -> true, 0, Long.MAX_VALUE);
  }

  @Override
  public void lend(Backup.Reader to) throws IOException {
    telemetry.lendHistory(to);
  }

  @Override
  public void close() {
    telemetry.close();
  }
}
