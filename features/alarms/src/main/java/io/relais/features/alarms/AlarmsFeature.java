package io.relais.features.alarms;

import io.relais.api.Alarm;
import io.relais.api.Channel;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.TimeIds;
import io.relais.cluster.ClusterControl;
import io.relais.cluster.Store;
import io.relais.cluster.health.NodeProblem;
import io.relais.cluster.ordering.ClusterView;
import io.relais.features.alarms.RemoteAlarms.Active;
import io.relais.node.FeatureFactory;
import io.relais.node.context.ApiParts;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Feature;
import io.relais.node.feature.LimitCount;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Stage;
import io.relais.node.feature.Trouble;
import io.relais.rest.NodeRpc;
import io.relais.runtime.Threads;
import io.relais.runtime.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// Checks the broker core and polls the other features for problems every second, and sends
/// notifications to channels such as e-mail or Slack.
///
/// Owner: the `relais-alarms` thread. Any thread may call the public methods.
public final class AlarmsFeature implements Feature {
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final AlarmKind CHANNEL_FAILING = AlarmKind.outage("channel-failing");

  public static final class Factory implements FeatureFactory<AlarmsFeature> {
    @Override
    public AlarmsFeature start(FeatureContext context) {
      return new AlarmsFeature(context);
    }
  }

  private final FeatureContext context;
  private final Store store;
  private final AlarmLog log;
  private final AlarmHandover handover;
  private final Alarms alarms;
  private final AlarmUpdates updates;
  private final RemoteAlarms remote;
  private final AlarmWatch kernel;
  private final ClusterWatch cluster;
  private final PluginWatch plugins;
  private final FeatureWatch features;
  private final Channels channels;
  private final Incidents incidents;
  private final NotificationQueue queue;
  private final Notifier notifier;
  private final Heartbeats heartbeats;
  private final List<ValueConditions> conditions = new CopyOnWriteArrayList<>();
  private final Worker checks = Worker.platform("alarms", this::check);
  private final Worker notifications;

  private AlarmsFeature(FeatureContext context) {
    this.context = context;
    store = context.broker().store();
    ApiParts api = context.api();
    incidents = new Incidents(context.documents(), context.clock());
    log = new AlarmLog(context.broker(), incidents);
    handover = new AlarmHandover(log, store::leads, context.clock());
    alarms = new Alarms(store.node(), store::logTimeMillis, new TimeIds("%019d", store), handover);
    updates = new AlarmUpdates(context.clock().nanos());
    NodeRpc.Question<Boolean, Active> active =
        api.questions()
            .define(
                "active-alarms",
                Boolean.class,
                Active.class,
                unused -> new Active(alarms.active()));
    remote =
        new RemoteAlarms(
            store.node(),
            log::ofOthers,
            nodes -> active.askEach(nodes, true, NodeRpc.SHORT_TIMEOUT));
    kernel =
        new AlarmWatch(
            context.broker(),
            context.listeners(),
            context::configuration,
            context.data(),
            context.clock(),
            alarms);
    cluster = new ClusterWatch(alarms, context.configuration().node().id());
    plugins = new PluginWatch(context.plugins(), api.questions(), alarms);
    features = new FeatureWatch(alarms, context.clock());

    DocumentStore documents = context.documents();
    channels = new Channels(documents, context.secrets());
    var messenger = NotificationSender.forAlarms(context.taps());
    queue = new NotificationQueue(documents, context.clock(), messenger::send, this::send);
    notifier = new Notifier(documents, conditions, channels, incidents, queue);
    notifications = Worker.virtual("notifier", notifier);
    var trials = NotificationSender.forTrials(context.taps());
    heartbeats =
        new Heartbeats(
            context.clock(),
            trials::beat,
            this::send,
            notifier::referencedChannels,
            queue::isBlocked);

    context.routes(
        new AlarmEndpoints(
                alarms, remote, log, incidents, api.audit(), api.questions(), store::isUp)
            ::addTo);
    context.routes(
        new ChannelEndpoints(store, trials, channels, notifier, this::channelProblems, api.audit())
            ::addTo);
    context.alarms(List.of(CHANNEL_FAILING), this::failingChannels);
    var queues =
        QueueWatch.of(context.broker(), () -> context.configuration().limits(), context.clock());
    context.alarms(List.of(QueueAlarms.FILLING, QueueAlarms.FULL), queues::troubles);
    context.routes(new LongQueueEndpoints(queues, context.broker(), context.clock())::addTo);
    var limits = new LimitWatch(context.clock());
    context.alarms(List.of(LimitWatch.REACHED), () -> limits.troubles(context.registeredLimits()));
    context.limits(() -> LimitWatch.ofKernel(context.broker().measurements()::count));
    context.limits(
        () ->
            List.of(
                new LimitCount(
                    "alarms",
                    features.leftOut(),
                    "more than 5,000 alarms are due; alarms beyond that limit are not raised"),
                new LimitCount(
                    "limits.flapping",
                    context.broker().access().unwatchedForFlapping(),
                    "more than 100,000 client IDs connected within the flapping window, so some are not"
                        + " tracked; shorten the window")));
    context.metrics(this::measure);
    context.declares(channels.declarable());
    context.on(
        Stage.OPENING,
        () -> {
          checks.startAfter(PERIOD);
          if (!context.isIsolated()) {
            notifications.startAfter(Worker.UNTIL_WOKEN);
          }
        });
  }

  /// Registers a provider of the alarm conditions that users have defined on values. When such an
  /// alarm is raised, its notification channels and its title are looked up in that provider.
  public void add(ValueConditions source) {
    conditions.add(source);
  }

  /// Creates or replaces a notification channel, and waits until it is stored.
  ///
  /// @throws io.relais.runtime.problem.ApiException with a description of the problem
  public void putChannel(String name, Channel channel) {
    channels.put(name, channels.completed(name, channel));
  }

  /// For each ongoing alarm that a data rule has raised, returns the alarm condition and the time
  /// series that meets it.
  public List<Alarm.Watch> watches() {
    return incidents.watches();
  }

  /// Returns the conditions whose ongoing alarm counts series, or has none.
  public List<Trouble.Origin> withoutSeries() {
    return incidents.withoutSeries();
  }

  /// Returns the last alarm of each open incident of a data rule.
  public Map<Trouble.Origin, Alarm> openIncidents() {
    Map<Trouble.Origin, Alarm> found = new HashMap<>();
    Map<String, Alarm> last = incidents.open.isEmpty() ? Map.of() : log.lastOnValues();
    last.forEach(
        (key, alarm) -> {
          Incidents.Incident incident = incidents.open.get(key);
          if (incident != null && incident.origin() != null) {
            found.put(incident.origin(), alarm.with(incident.watch(), null, null));
          }
        });
    return found;
  }

  private Duration check() {
    kernel.check();
    ClusterView view = store.cluster();
    List<NodeProblem> problems = store.nodeProblems();
    cluster.checkStores(store.health().damage(), problems, view);
    if (view != null) {
      ClusterControl control = store.control();
      cluster.checkNodes(
          view,
          problems,
          context.broker().measurements().delayingNodes(),
          control != null && control.isUpgradePending());
      cluster.checkConfiguration(
          context.running().rejectionReason(), context.running().unappliedLimits());
      remote.refresh(problems, context.api().questions().others());
    }
    plugins.check(context.clock().instant());
    if (context.listeners().isReady()) {
      checkFeatures();
    }
    heartbeats.check(
        store.leads() && !context.isIsolated() ? channels.all() : Map.of(), isWorking());
    if (view != null) {
      updates.due(alarms.active(), !view.isCutOff(), context.clock().nanos()).forEach(log::update);
    }
    if (store.leads() && store.hasQuorum()) {
      log.trim();
    }
    return PERIOD;
  }

  private void checkFeatures() {
    boolean knewValues = knowsValues();
    Map<String, Trouble.Origin> origins = features.check(context.registeredAlarms());
    handover.afterChecks(
        alarms.active(), knewValues && knowsValues(), Instant.ofEpochMilli(store.logTimeMillis()));
    List<Alarm> active =
        store.leads()
            ? Stream.concat(alarms.active().stream(), remote.active().stream()).toList()
            : List.of();
    if (notifier.onActiveAlarms(active, origins)) {
      notifications.wake();
    }
  }

  private boolean knowsValues() {
    return store.hasQuorum() && conditions.stream().allMatch(ValueConditions::isCurrent);
  }

  /// Whether this node would notice and store an alarm.
  private boolean isWorking() {
    return context.listeners().isReady()
        && store.health().damage() == null
        && !store.isDiskFull()
        && knowsValues();
  }

  private void send(Runnable message) {
    Threads.light()
        .name("relais-channel")
        .start(
            () -> {
              message.run();
              notifications.wake();
            });
  }

  private Map<String, String> channelProblems() {
    Map<String, String> problems = new HashMap<>(notifier.problems());
    problems.putAll(heartbeats.problems());
    return problems;
  }

  private List<Trouble> failingChannels() {
    return channelProblems().entrySet().stream()
        .map(problem -> new Trouble(CHANNEL_FAILING, problem.getKey(), problem.getValue()))
        .toList();
  }

  private void measure(Meters meters) {
    Stream.concat(
            Stream.of(NodeAlarm.values()).map(alarm -> alarm.kind),
            context.registeredAlarms().stream().flatMap(source -> source.kinds().stream()))
        .forEach(
            kind ->
                meters.gauge(
                    "alarm.active", "Active alarms", alarms.active(kind), "name", kind.name()));
    meters.counter(
        "notifications.dropped",
        "Notifications that a channel permanently rejected, or that were dropped from the retry queue",
        queue.dropped());
    context
        .registeredLimits()
        .forEach(
            limit ->
                meters.counter(
                    "limit.reached",
                    "Number of times the node discarded data or skipped work because it reached a limit",
                    limit.count(),
                    "limit",
                    limit.key()));
    plugins.measure(meters);
  }

  @Override
  public void close() {
    notifications.close();
    checks.closeAndWait(Duration.ofSeconds(5));
  }
}
