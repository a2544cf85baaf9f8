package io.relais.features.telemetry.service;

import static java.util.Objects.requireNonNull;

import io.relais.api.Alarm;
import io.relais.cluster.Store;
import io.relais.cluster.peer.Transfers;
import io.relais.features.telemetry.alarm.DeviceAvailability;
import io.relais.features.telemetry.alarm.EndedSeries;
import io.relais.features.telemetry.alarm.MissingSettings;
import io.relais.features.telemetry.alarm.StateDocuments;
import io.relais.features.telemetry.alarm.StoredPast;
import io.relais.features.telemetry.alarm.TelemetryHealth;
import io.relais.features.telemetry.alarm.ValueAlarms;
import io.relais.features.telemetry.database.DatabaseWrite;
import io.relais.features.telemetry.database.WriteMemory;
import io.relais.features.telemetry.database.WriteResult;
import io.relais.features.telemetry.history.GrowthAlarm;
import io.relais.features.telemetry.history.HistoryFeed;
import io.relais.features.telemetry.history.HistoryFreshness;
import io.relais.features.telemetry.history.HistoryLossCheck;
import io.relais.features.telemetry.history.HistoryRepair;
import io.relais.features.telemetry.history.HistoryTroubles;
import io.relais.features.telemetry.history.RemovedRuleBacklogs;
import io.relais.features.telemetry.imports.Import;
import io.relais.features.telemetry.lines.LineParser;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.features.telemetry.republish.Throttle;
import io.relais.features.telemetry.stream.ActiveRule;
import io.relais.features.telemetry.stream.BacklogAlarms;
import io.relais.features.telemetry.stream.Follower;
import io.relais.features.telemetry.stream.Republisher;
import io.relais.features.telemetry.stream.RetiredRules;
import io.relais.features.telemetry.stream.RuleStatus;
import io.relais.features.telemetry.stream.SinkStatus;
import io.relais.features.telemetry.stream.StreamKeeper;
import io.relais.features.telemetry.stream.StreamTails;
import io.relais.features.telemetry.stream.TelemetrySettings;
import io.relais.features.telemetry.stream.TelemetrySettings.NamedSink;
import io.relais.features.telemetry.stream.UnrecordedMessages;
import io.relais.node.feature.LimitCount;
import io.relais.node.feature.Trouble;
import io.relais.rules.Failures;
import io.relais.rules.RuleErrors;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.History;
import io.relais.rules.history.Queries;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.runtime.Worker;
import io.relais.storage.Backup;
import io.relais.storage.ClusterFormats;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the data rules and sinks of a node. The store records the messages of each rule, and one
/// [Follower] per sink delivers them. Every node of a cluster writes its own history, and
/// [HistoryRepair] fills gaps in it. Only the leader writes to the other sinks, republishes
/// messages and evaluates alarms on values. If there are no rules, nothing runs.
///
/// Owner: its lock guards changes. Query methods may be called from any thread.
public final class Telemetry implements AutoCloseable {

  private static final int BATCH_POINTS = 20_000;
  private static final Duration BATCH_TIME = Duration.ofMillis(250);
  private static final Duration REPUBLISH_TIME = Duration.ofMillis(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration FLUSH_POLL = Duration.ofMillis(2);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration UNUSED_POLL = Duration.ofSeconds(2);

  /// The history normally commits only once in this many disk sync intervals of the store. A query
  /// makes it commit earlier.
  private static final int SYNCS_PER_COMMIT = 6;

  private record Running(NamedSink settings, Follower follower) {}

  private final Clock clock;
  private final Store store;
  private final StreamKeeper keeper;
  private final BacklogAlarms backlogAlarms;
  private volatile boolean holdsSinks;
  private final History history;
  private final String historyAddress;
  private final Follower historyFollower;
  private final HistoryLossCheck lossCheck;
  private final RemovedRuleBacklogs removedRules;
  private final RetiredRules retired;
  private final GrowthAlarm growthAlarm = new GrowthAlarm();
  private final @Nullable HistoryRepair repair;
  private final HistoryFreshness freshness;
  private final StreamTails tails;
  private final ValueAlarms alarms;
  private final UnrecordedMessages unrecorded;
  private final Follower alarmFollower;
  private final Follower republisher;
  private final Throttle throttle;
  private final SeriesKeyCache seriesKeys;
  private final WriteMemory writeMemory;
  private final Map<String, Running> sinks = new ConcurrentSkipListMap<>();
  private final Map<String, ActiveRule> rules = new ConcurrentSkipListMap<>();
  private final Worker checks = Worker.platform("telemetry", this::poll);
  // Held by an InfluxDB write request that adds a series or a field; see DatabaseWrite.
  private final ReentrantLock growthLock = new ReentrantLock(true);
  private volatile List<Trouble> backlogs = List.of();
  private volatile TelemetrySettings settings;
  private boolean hasBegun;
  private boolean wasLeader;
  private volatile boolean isApplied;
  private final AtomicBoolean checksStarted = new AtomicBoolean();

  /// Nothing runs before the first call to [#change]. Until then, the store keeps recording
  /// messages for the data rules of the previous run.
  ///
  /// @param store the store, which must already be started
  /// @param folder the folder for the history, or null to keep that data in memory
  /// @param heapBytes how much of the heap the node may use
  /// @param incidents supplies the last alarm of each open incident of a data rule
  public Telemetry(
      Store store,
      @Nullable Path folder,
      long heapBytes,
      TelemetrySettings settings,
      Supplier<Map<Trouble.Origin, Alarm>> incidents,
      Clock clock) {
    this.clock = clock;
    this.store = store;
    this.settings = settings;
    keeper = new StreamKeeper(store);
    backlogAlarms = new BacklogAlarms(store.streams(), store.replayStreams());
    seriesKeys = new SeriesKeyCache(heapBytes);
    writeMemory = new WriteMemory(heapBytes, DatabaseWrite.WAIT);
    throttle = new Throttle(heapBytes);
    history = settings.history().open(folder, store::spareBytes, heapBytes);
    history.keepOldFormatWhile(() -> store.format() < ClusterFormats.FIFTH);
    history.setBacklogBytes(keeper::bytesOnlyForHistories);
    historyAddress = folder == null ? "memory" : "disk";
    Transfers transfers = store.transfers();
    lossCheck = new HistoryLossCheck(store, history, keeper.ownHistory(), clock);
    retired = new RetiredRules(keeper.ownHistory(), clock);
    removedRules = new RemovedRuleBacklogs(store, history, keeper.ownHistory(), clock);
    repair =
        transfers == null
            ? null
            : new HistoryRepair(store, transfers, history, this::isFollowed, removedRules, clock);
    historyFollower =
        new Follower(
            new Follower.Task(
                Rule.HISTORY, keeper.ownHistory(), BATCH_POINTS, BATCH_TIME, () -> true),
            history,
            store,
            clock,
            () -> {
              lossCheck.runOnce();
              return copyHistoryIfDue();
            });
    historyFollower.schedule.setWriteInterval(this::commitInterval);
    freshness = new HistoryFreshness(store, historyFollower, repair, lossCheck, clock);
    tails = new StreamTails(store, keeper.ownHistory());
    alarms =
        new ValueAlarms(
            new StoredPast(history, incidents, clock),
            new AlarmProgress(store, this::alarmFollower, historyFollower, freshness, clock),
            StateDocuments.of(store),
            clock);
    unrecorded = new UnrecordedMessages(alarms, store.births(), heapBytes);
    store.streams().whenNotRecorded(unrecorded::offer);
    alarmFollower =
        new Follower(
            new Follower.Task(
                ValueAlarms.NAME, ValueAlarms.NAME, BATCH_POINTS, BATCH_TIME, store::leads),
            alarms,
            store,
            clock,
            () -> {
              unrecorded.evaluate();
              return false;
            });
    republisher =
        new Follower(
            new Follower.Task(
                Republisher.NAME,
                Republisher.KEY,
                BATCH_POINTS,
                REPUBLISH_TIME,
                store::leads,
                true),
            new Republisher(store, rules, throttle, clock),
            store,
            clock,
            () -> false);
  }

  private Follower alarmFollower() {
    return alarmFollower;
  }

  private boolean copyHistoryIfDue() throws IOException, InterruptedException {
    return repair != null && repair.copyIfDue();
  }

  /// Applies new settings. When this method returns, the store is recording messages for the rules.
  /// Unchanged sinks and rules are not interrupted.
  public synchronized void change(TelemetrySettings next) {
    if (!(hasBegun && next.equals(settings)) && !checks.isStopped()) {
      flushChangedRules(next);
      finishRemovedDestinations(next);
      hasBegun = true;
      settings = next;
      apply();
    }
  }

  private synchronized void apply() {
    rules.keySet().retainAll(settings.rules().stream().map(Rule::name).collect(Collectors.toSet()));
    for (Rule rule : settings.rules()) {
      rules.compute(
          rule.name(),
          (unused, before) ->
              new ActiveRule(
                  rule,
                  before == null ? new RuleErrors() : before.errors(),
                  settings.libraries(),
                  settings.messageLimits(),
                  settings.topicOptions(),
                  settings.sinkTags().getOrDefault(rule.name(), Map.of()),
                  seriesKeys));
    }
    List<ActiveRule> historyRules = rulesOf(Rule.HISTORY);
    history.expectSmall(settings.deviceRules());
    if (retires()) {
      retired.onChange(historyFollower.rules(), historyRules);
    }
    changeHistory();
    if (history.isUsed() || store.transfers() != null || !historyFollower.rules().isEmpty()) {
      historyFollower.follow(historyRules);
    }
    watchValues();
    republish();
    changeSinks();
    try {
      keeper.requestStreams(settings);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    isApplied = true;
    startChecksIfNeeded();
    checks.wake();
  }

  /// Whether the history keeps removed rules as [RetiredRules].
  private boolean retires() {
    return store.isShared() && store.format() >= ClusterFormats.NINTH;
  }

  private void changeHistory() {
    history.change(
        settings.history(),
        Stream.concat(rulesOf(Rule.HISTORY).stream(), retired.all().stream())
            .map(ActiveRule::rule)
            .toList());
    historyFollower.retire(retired.all());
  }

  private void startChecksIfNeeded() {
    if (isApplied
        && !checksStarted.get()
        && (store.isShared()
            || !store.streams().all().isEmpty()
            || !store.replayStreams().all().isEmpty()
            || !rules.isEmpty())
        && !checksStarted.getAndSet(true)) {
      checks.start();
      if (repair != null) {
        repair.start();
      }
    }
  }

  private List<ActiveRule> rulesOf(String sink) {
    return rules.values().stream().filter(active -> active.rule().to().contains(sink)).toList();
  }

  private void watchValues() {
    boolean leads = store.leads();
    List<ActiveRule> watched =
        rules.values().stream()
            .filter(active -> !active.rule().alarms().isEmpty() && leads)
            .toList();
    boolean hasChanged = !watched.equals(alarmFollower.rules());
    if (!leads) {
      alarms.standBy();
    } else if (hasChanged || !wasLeader) {
      alarms.watch(watched.stream().map(ActiveRule::rule).toList());
    }
    wasLeader = leads;
    if (hasChanged) {
      unrecorded.watch(watched);
      alarmFollower.follow(watched);
    }
  }

  private void republish() {
    List<ActiveRule> republishingRules =
        rules.values().stream().filter(active -> active.rule().republish() != null).toList();
    if (!republishingRules.equals(republisher.rules())) {
      republisher.follow(republishingRules);
      store.streams().whenChanged(republishingRules.isEmpty() ? () -> {} : republisher::wake);
    }
  }

  private void changeSinks() {
    for (Running running : List.copyOf(sinks.values())) {
      if (!settings.sinks().contains(running.settings)) {
        running.follower.stop();
        sinks.remove(running.settings.name());
      }
    }
    for (NamedSink sink : holdsSinks ? List.<NamedSink>of() : settings.sinks()) {
      var task =
          new Follower.Task(
              sink.name(), sink.name(), sink.batchPoints(), sink.batchTime(), store::leads);
      sinks
          .computeIfAbsent(
              sink.name(),
              unused ->
                  new Running(sink, new Follower(task, sink.destination().open(), store, clock)))
          .follower
          .follow(rulesOf(sink.name()));
    }
  }

  private synchronized Duration poll() {
    if (!checks.isStopped()) {
      if (retired.expire(store.streams()::get)) {
        changeHistory();
      }
      keeper.poll(settings);
      List<Trouble> found = backlogAlarms.troubles(settings.backlogAge(), store.logTimeMillis());
      backlogs = store.leads() ? found : List.of();
      watchValues(); // only the leader evaluates value alarms, and the leader may have changed
    }
    return rules.isEmpty() && store.streams().all().isEmpty()
        ? UNUSED_POLL
        : BATCH_TIME.multipliedBy(1 + rules.size() / 500);
  }

  // ---- messages that are delayed to reduce syncs

  private Duration commitInterval() {
    return Collections.min(
        List.of(
            store.syncDelay().multipliedBy(SYNCS_PER_COMMIT), settings.backlogAge().dividedBy(4)));
  }

  /// Brings the history up to date for a query, and waits briefly for the write to finish.
  ///
  /// @param isChosen selects measurements by name
  /// @return why the result of the query may be incomplete, or null
  public @Nullable String flushHistory(Predicate<String> isChosen) {
    List<StreamState> expected = freshness.streams(isChosen);
    flush(List.of(historyFollower), isChosen, true);
    awaitLossCheck();
    return freshness.warning(isChosen, expected);
  }

  /// Makes a query right after the start wait for the gaps that the start finds.
  public void awaitLossCheck() {
    try {
      await(List.of(() -> !lossCheck.isPending() || isHistoryPaused()), CATCH_UP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Like [#flushHistory], for a caller that polls continuously.
  ///
  /// @param includesUnsynced whether to include messages that the store has not synced to disk yet,
  ///   which causes an extra sync
  public void flushForBoard(Predicate<String> isChosen, boolean includesUnsynced) {
    flush(List.of(historyFollower), isChosen, includesUnsynced);
  }

  /// Returns the newest values that are still waiting for the store's disk sync or for a commit of
  /// the history, by data rule name. Reading them triggers neither a sync nor a commit.
  ///
  /// @param isChosen selects rules by name
  public Map<String, List<StreamTails.Value>> unwrittenPoints(Predicate<String> isChosen)
      throws IOException {
    return store.syncDelay().isZero()
        ? Map.of()
        : tails.read(
            historyFollower.rules().stream()
                .filter(active -> isChosen.test(active.rule().name()))
                .toList());
  }

  /// Delivers the waiting messages of the selected data rules to the history, the sinks and the
  /// alarms.
  public void flushAll(Predicate<String> isChosen) {
    flush(followers(), isChosen, true);
  }

  /// Flushes the rules that are about to change, because waiting messages must be processed by the
  /// rule that was in effect when they arrived.
  private void flushChangedRules(TelemetrySettings next) {
    Set<Rule> nextRules = Set.copyOf(next.rules());
    flushAll(
        settings.rules().stream()
                .filter(rule -> !nextRules.contains(rule))
                .map(Rule::name)
                .collect(Collectors.toSet())
            ::contains);
  }

  /// Pauses the destinations that are about to be removed, and waits briefly until those that work
  /// have their last messages. Otherwise, each removal under load would leave a paused backlog.
  private void finishRemovedDestinations(TelemetrySettings next) {
    Map<String, List<String>> remaining =
        next.rules().stream().collect(Collectors.toMap(Rule::name, keeper::followers));
    List<BooleanSupplier> finishes = new ArrayList<>();
    for (Follower follower : followers()) {
      for (ActiveRule active : follower.rules()) {
        String rule = active.rule().name();
        if (!remaining.getOrDefault(rule, List.of()).contains(follower.task.key())
            && !(follower == historyFollower && retires())) {
          finishes.add(() -> follower.finish(rule));
        }
      }
    }
    if (finishes.isEmpty() || store.format() < ClusterFormats.NINTH) {
      return;
    }
    try {
      keeper.requestStreams(next);
      await(finishes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void await(List<BooleanSupplier> conditions) throws InterruptedException {
    await(conditions, FLUSH_TIMEOUT);
  }

  private void await(List<BooleanSupplier> conditions, Duration timeout)
      throws InterruptedException {
    List<BooleanSupplier> left = new ArrayList<>(conditions);
    long start = clock.nanos();
    left.removeIf(BooleanSupplier::getAsBoolean);
    while (!left.isEmpty() && clock.nanos() - start < timeout.toNanos()) {
      Thread.sleep(FLUSH_POLL);
      left.removeIf(BooleanSupplier::getAsBoolean);
    }
  }

  private void flush(
      List<Follower> followers, Predicate<String> isChosen, boolean includesUnsynced) {
    if (store.syncDelay().isZero()) {
      return;
    }
    List<BooleanSupplier> flushes =
        followers.stream().map(follower -> follower.flush(isChosen, includesUnsynced)).toList();
    try {
      await(flushes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  // ---- for operators

  /// Returns the status of each rule, sorted by name.
  public List<RuleStatus> rules() {
    return rules.values().stream()
        .map(active -> RuleStatus.of(active, store.streams().get(active.rule().name())))
        .toList();
  }

  /// Returns why the messages of a rule are waiting, or null if all of its destinations work.
  public @Nullable String problem(String rule) {
    for (Follower follower : followers()) {
      String problem = follower.problem(rule);
      if (problem != null) {
        return follower.task.name() + ": " + problem;
      }
    }
    return null;
  }

  /// Returns how often each limit has been hit.
  public List<LimitCount> limits() {
    List<LimitCount> all = new ArrayList<>();
    all.add(
        new LimitCount(
            "republish.throttle",
            throttle.unchecked(),
            "throttle and on-change are tracking too many topics, so messages on new topics pass"
                + " unchecked; raise -Xmx in RELAIS_JVM_OPTIONS"));
    all.add(
        new LimitCount(
            "sparkplug-births",
            store.births().forgotten(),
            "a Sparkplug birth message was not kept, so its device cannot be read; raise -Xmx in"
                + " RELAIS_JVM_OPTIONS, and then request a rebirth"));
    rules.forEach(
        (name, active) -> {
          Map<String, Long> counts = active.errors().counts();
          long count = counts.getOrDefault("too-large", 0L) + counts.getOrDefault("loop", 0L);
          if (count > 0) {
            all.add(
                new LimitCount(
                    "telemetry.rules." + name,
                    count,
                    "the rule skips data that is too large or has come through a rule loop; see relais"
                        + " ctl data-rules failures "
                        + name));
          }
        });
    return all;
  }

  /// Returns the status of the history, followed by the other sinks sorted by name.
  public List<SinkStatus> sinks() {
    List<SinkStatus> all = new ArrayList<>();
    all.add(SinkStatus.of(historyFollower, Rule.HISTORY, historyAddress, store.streams()));
    for (Running running : sinks.values()) {
      NamedSink to = running.settings;
      all.add(
          SinkStatus.of(running.follower, to.type(), to.destination().address(), store.streams()));
    }
    return all;
  }

  /// Checks whether a sink can be reached.
  ///
  /// @return a description of the server that responded, or null if there is no such sink
  /// @throws IOException if the check fails. The message describes the problem
  public @Nullable String test(String sink) throws IOException, InterruptedException {
    if (sink.equals(Rule.HISTORY)) {
      String problem = historyFollower.problem();
      if (problem != null) {
        throw new IOException(problem);
      }
      return "The history has %d series"
          .formatted(
              queries().measurements().stream()
                  .mapToInt(measurement -> measurement.series().size())
                  .sum());
    }
    Running running = sinks.get(sink);
    return running == null ? null : running.settings.destination().test();
  }

  /// @return null if there is no such sink
  public @Nullable Failures failures(String sink) {
    if (sink.equals(Rule.HISTORY)) {
      return historyFollower.failures;
    }
    Running running = sinks.get(sink);
    if (running == null) {
      return sink.equals(Republisher.NAME) ? republisher.failures : null;
    }
    return running.follower.failures;
  }

  public TelemetrySettings settings() {
    return settings;
  }

  /// @param replaces whether imported values replace existing values, which requires [#canCorrect]
  /// @return null if no data rule with this name writes to the history
  public @Nullable Import importTo(String rule, boolean replaces) {
    ActiveRule active = rules.get(rule);
    return active == null || !active.rule().to().contains(Rule.HISTORY)
        ? null
        : new Import(active.rule(), history, feedOf(rule), replaces, clock);
  }

  /// Whether the InfluxDB API can write points to databases. In a cluster, this requires that the
  /// rolling upgrade to cluster format 6 has been finalized.
  public boolean hasDatabases() {
    return store.format() >= ClusterFormats.SIXTH;
  }

  /// Writes line protocol data to a database. See [DatabaseWrite#run].
  ///
  /// @param bytes the length of `lines`
  /// @param unitNanos the precision of the timestamps
  public WriteResult write(String database, InputStream lines, long bytes, long unitNanos)
      throws IOException, InterruptedException {
    if (history.keptPointsMillis(database) == 0) {
      throw new IOException("the rule of the database is not in effect yet");
    }
    if (!history.hasRoomFor(0)) {
      throw new IOException("the history is paused, because the disk is nearly full");
    }
    long nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, clock.instant());
    WriteMemory.Share share = writeMemory.reserve(bytes);
    try (share) {
      return new DatabaseWrite(database, history, feedOf(database), growthLock, clock.millis())
          .run(lines, new LineParser(seriesKeys, unitNanos, nowNanos - nowNanos % unitNanos));
    }
  }

  /// Waits until queries can see the points that were written to a database, so that a client can
  /// read its own writes.
  ///
  /// @return why the result of a query may still be incomplete, or null
  public @Nullable String catchUp(String database) throws InterruptedException {
    List<StreamState> expected = Stream.ofNullable(store.streams().get(database)).toList();
    feedOf(database).catchUp(CATCH_UP_TIMEOUT);
    awaitLossCheck();
    return freshness.warning(database::equals, expected);
  }

  private HistoryFeed feedOf(String rule) {
    ActiveRule active = rules.get(rule);
    return new HistoryFeed(
        rule, active != null && active.rule().isDatabase(), store, historyFollower, clock);
  }

  public History history() {
    return history;
  }

  public Queries queries() {
    return history.queries();
  }

  /// Lets a backup read the files of the history. New points wait until the backup has finished.
  public void lendHistory(Backup.Reader to) throws IOException {
    history.lend(to);
  }

  public HistoryFreshness freshness() {
    return freshness;
  }

  /// @return null if the node is not in a cluster
  public @Nullable HistoryRepair repair() {
    return repair;
  }

  /// Waits until this node's history has the points that any node has acknowledged, so that a
  /// deletion can be checked against them.
  ///
  /// @return why the history may still lack points, or null
  public @Nullable String prepareDeletion(String measurement)
      throws IOException, InterruptedException {
    String rule = ruleOf(measurement);
    if (rule == null) {
      return flushHistory(measurement::equalsIgnoreCase);
    }
    feedOf(rule).awaitAcknowledged();
    return catchUp(rule);
  }

  public boolean isHistoryPaused() {
    return historyFollower.problem() != null;
  }

  /// Deletes series from this node's history alone, and clears their alarms. This is for the
  /// deletions that cannot be ordered with the writes, see [#ordersDeletions]. It leaves a mark, so
  /// that a node that misses the deletion adopts it later.
  public void deleteHere(String measurement, TagFilter tags)
      throws IOException, InterruptedException {
    flushAll(measurement::equalsIgnoreCase);
    if (ruleOf(measurement) == null) {
      endRetirement(measurement);
      removedRules.beforeDeletion(measurement, tags.tags().isEmpty());
    }
    alarms.forget(measurement, tags);
    var unused = queries().delete(measurement, tags);
  }

  /// Waits until the history writes no more messages of a removed rule, and stops it if that takes
  /// too long.
  private void endRetirement(String rule) throws IOException, InterruptedException {
    List<BooleanSupplier> hasEnded = List.of(() -> !isFollowed(rule));
    await(hasEnded);
    synchronized (this) {
      if (retired.remove(rule)) {
        changeHistory();
      }
    }
    await(hasEnded);
    if (isFollowed(rule)) {
      throw new IOException("the last messages of the rule are still being written; try again");
    }
  }

  /// Whether time ranges can be deleted, and values replaced.
  public boolean canCorrect() {
    return history.corrections() != null && store.format() >= ClusterFormats.FIFTH;
  }

  /// Whether [#delete(String, List)] passes through the backlog of a data rule. It then follows all
  /// acknowledged writes, and reaches the other nodes of a cluster.
  public boolean ordersDeletions(String measurement) {
    return canCorrect() && ruleOf(measurement) != null;
  }

  /// Deletes recorded values, including those of messages that are still waiting to be written. If
  /// the measurement has no rule, nothing writes to it, and only this node deletes the values.
  /// Requires [#canCorrect].
  public void delete(String measurement, List<Deletion> deletions)
      throws IOException, InterruptedException {
    String rule = ruleOf(measurement);
    if (rule != null) {
      feedOf(rule).delete(deletions);
      return;
    }
    endRetirement(measurement);
    removedRules.beforeDeletion(measurement, false);
    for (Deletion deletion : deletions) {
      requireNonNull(history.corrections()).delete(measurement, deletion);
    }
  }

  private boolean isFollowed(String rule) {
    return historyFollower.isFollowing(rule);
  }

  private @Nullable String ruleOf(String measurement) {
    return historyFollower.rules().stream()
        .map(active -> active.rule().name())
        .filter(measurement::equalsIgnoreCase)
        .findFirst()
        .orElse(null);
  }

  /// Returns the problems that should currently have an alarm. There must be only one caller: a
  /// value that has briefly crossed a threshold is returned by only one call, so a second caller
  /// could miss it.
  public List<Trouble> troubles() {
    startChecksIfNeeded(); // another feature may have created the first stream
    List<Trouble> found = new ArrayList<>(backlogs);
    for (Follower follower : followers()) {
      String rejection = follower.rejection();
      if (rejection != null) {
        found.add(new Trouble(TelemetryHealth.POINTS_REJECTED, follower.task.name(), rejection));
      }
      String problem = follower.problem();
      if (problem != null && follower != alarmFollower) {
        found.add(new Trouble(TelemetryHealth.SINK_FAILING, follower.task.name(), problem));
      }
    }
    for (ActiveRule active : rules.values()) {
      found.addAll(MissingSettings.of(active.rule(), active.errors(), clock.instant()));
    }
    found.addAll(HistoryTroubles.of(history));
    found.addAll(growthAlarm.check(history.growth()));
    found.addAll(growthAlarm.checkMemory(history.memoryShare()));
    found.addAll(lossCheck.troubles());
    if (repair != null) {
      found.addAll(HistoryTroubles.of(repair.status()));
    }
    found.addAll(alarms.troubles());
    return found;
  }

  /// Whether the values that raised an earlier alarm are known to be back to normal.
  public boolean isNormal(Trouble.Origin origin) {
    return alarms.isNormal(origin);
  }

  /// Whether [#troubles] has all active alarms on values.
  public boolean areAlarmsCurrent() {
    return alarms.isCurrent();
  }

  /// Sets the series whose devices were removed, which ends their alarms. Series that are no longer
  /// in the set can raise alarms again.
  public void setEnded(EndedSeries series) {
    alarms.setEnded(series);
  }

  /// Updates the `offline` conditions.
  public void checkDevices(DeviceAvailability devices) {
    alarms.checkDevices(devices);
  }

  /// Whether an earlier alarm has ended because its series or its device was removed.
  public boolean hasEnded(Trouble.Origin origin) {
    return alarms.hasEnded(origin);
  }

  private List<Follower> followers() {
    return Stream.concat(
            Stream.of(historyFollower, alarmFollower, republisher),
            sinks.values().stream().map(Running::follower))
        .toList();
  }

  /// Must be called before the store is closed. Unwritten messages stay in the store until the next
  /// startup.
  @Override
  public synchronized void close() {
    checks.stop();
    if (repair != null) {
      repair.close();
    }
    flushAll(unused -> true);
    followers().forEach(Follower::stop);
    try {
      for (Follower follower : followers()) {
        follower.awaitEnd(STOP_TIMEOUT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Prevents sinks from starting from now on. The messages that are waiting for them are kept.
  public void holdSinks() {
    holdsSinks = true;
  }
}
