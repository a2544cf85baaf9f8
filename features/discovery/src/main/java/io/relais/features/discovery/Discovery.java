package io.relais.features.discovery;

import static java.util.function.Predicate.not;

import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.routing.Tap;
import io.relais.broker.tenant.Tenancy;
import io.relais.node.feature.LimitCount;
import io.relais.node.feature.Taps;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Message;
import io.relais.storage.State.RetainedPage;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Listens to discovery messages and to the topics that they refer to. An event loop only puts each
/// message into a map. A worker parses the discovery messages (configs), and sleeps if the node has
/// none. Values are parsed on demand.
///
/// Owner: the discovery worker. The non-private methods may be called from any thread. Limits:
/// [#BYTES_MAX], and the limits of [Inventory].
final class Discovery implements Worker.Task {
  private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
  private static final long BYTES_MAX = 128 << 20;
  private static final int RETAINED_MAX = 100_000;
  private static final int PAGE = 200;
  // Once this many earlier messages are kept for a topic, those that no longer provide any current
  // value are discarded.
  private static final int PRUNE_THRESHOLD = 4;
  private static final Duration PAUSE_MIN = Duration.ofMillis(200);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);
  // After this time, all nodes have a message that this node has received.
  private static final long SETTLED_MILLIS = 1_000;
  private static final long SWEEP_MILLIS = TimeUnit.MINUTES.toMillis(5);

  final LastMessages messages;
  final SavedMessages saved;
  final CustomDevices custom;
  final ConfigChanges changes;
  private final DocumentStore store;
  private final Taps taps;
  private final Function<List<String>, List<EarlyValues.Value>> earlyValues;
  private final Supplier<Selection> selections;
  private final KeptTopics keptTopics;
  private final MissedMessages missed = new MissedMessages();
  private final Clock clock;
  private final Interval turns;
  private final String prefix;
  private final Supplier<Tenancy> tenancy;
  private final Tap tap = this::onMessage;
  private final Map<String, Tap> tapped = new HashMap<>(); // guarded by itself
  // the value topics whose last message was published on this node
  private final Set<String> publishedHere = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean hasChanged = new AtomicBoolean();
  private final AtomicBoolean hasReceived = new AtomicBoolean();
  private final AtomicBoolean isSweepDue = new AtomicBoolean();
  private final AtomicLong refreshes = new AtomicLong();
  private final AtomicLong leftOut = new AtomicLong();
  private volatile DiscoveryTopics topics;
  private volatile Runnable wake = () -> {};
  private volatile Inventory inventory = Inventory.EMPTY;
  private volatile Runnable onRead = () -> {};
  private volatile Selection selection = Selection.NONE;
  private volatile boolean isFull;
  private volatile boolean isLoaded;
  private long prunedMillis;
  private long followedRefreshes; // the value of `refreshes` when subscriptions were last updated

  private long sweptMillis;

  /// @param earlyValues see [EarlyValues#of]
  Discovery(
      DocumentStore store,
      Taps taps,
      Function<List<String>, List<EarlyValues.Value>> earlyValues,
      Supplier<Selection> selections,
      Supplier<Tenancy> tenancy,
      Clock clock,
      String prefix,
      long memoryBytes) {
    this.store = store;
    this.taps = taps;
    this.earlyValues = earlyValues;
    this.selections = selections;
    keptTopics = new KeptTopics(store);
    this.clock = clock;
    turns = new Interval(clock, PAUSE_MIN);
    this.prefix = prefix;
    this.tenancy = tenancy;
    topics = new DiscoveryTopics(prefix, tenancy.get());
    messages = new LastMessages(Math.min(BYTES_MAX, memoryBytes / 8));
    changes = new ConfigChanges(messages);
    saved = new SavedMessages(store, messages);
    custom = new CustomDevices(store);
  }

  /// @param onReceived called on an event loop to request a [#step]
  /// @param onRead called when the devices may have changed
  void listen(Runnable onReceived, Runnable onRead) {
    this.onRead = onRead;
    wake = onReceived;
    topics.tappedFilters().forEach(filter -> taps.tap(filter, tap));
  }

  private void onMessage(Message message) {
    long now = store.logTimeMillis();
    LastMessage before = messages.get(message.topic());
    if (before != null
        && isConfig(message.topic())
        && !Arrays.equals(before.payload(), message.payload())) {
      changes.onChanged(message.topic(), now);
    }
    remember(message.topic(), LastMessage.of(message, now));
  }

  private final class ValueTap implements Tap {
    private final String topic;

    ValueTap(String topic) {
      this.topic = topic;
    }

    @Override
    public void offer(Message message) {
      remember(topic, LastMessage.of(message, store.logTimeMillis()));
    }

    @Override
    public void offer(Message message, boolean isLocal) {
      offer(message);
      var unused = isLocal ? publishedHere.add(topic) : publishedHere.remove(topic);
    }
  }

  private void remember(String topic, LastMessage message) {
    LastMessage before = messages.get(topic);
    boolean hasValues = inventory.topics().containsKey(topic);
    LastMessages.Share share =
        keptTopics.contains(topic)
            ? LastMessages.Share.IN_USE
            : hasValues ? LastMessages.Share.VALUE : LastMessages.Share.NEWCOMER;
    boolean isConfig = isConfig(topic);
    boolean isKept = messages.put(topic, message, share, hasValues && !isConfig);
    if (isKept
        && isConfig
        && (before == null || !Arrays.equals(before.payload(), message.payload()))) {
      hasChanged.set(true);
    }
    if (!isKept && (isConfig || inventory.topics().containsKey(topic))) {
      isFull = true;
      leftOut.incrementAndGet();
    }
    if (!hasReceived.get() && !hasReceived.getAndSet(true)) {
      wake.run();
    }
  }

  /// Remembers a retained or saved message from the store, unless it announces an ignored device.
  /// Otherwise, ignored devices could use up the memory before the other devices are loaded.
  private void rememberStored(String topic, LastMessage message) {
    boolean isIgnored =
        !selection.ignored().isEmpty()
            && isConfig(topic)
            && messages.get(topic) == null
            && !Inventory.of(
                    topics,
                    new TreeMap<>(Map.of(topic, message.text())),
                    List.of(topic),
                    selection,
                    List.of())
                .ignored()
                .isEmpty();
    if (!isIgnored) {
      remember(topic, message);
    }
  }

  /// Called when users have changed which devices are used, recorded or ignored.
  ///
  /// @param mayHaveRoom whether devices that were left out because of a limit may fit now
  void onChosen(boolean mayHaveRoom) {
    hasChanged.set(true);
    isSweepDue.compareAndSet(false, mayHaveRoom);
    wake.run();
  }

  private boolean isConfig(String topic) {
    return topics.isConfig(topic);
  }

  private boolean isWanted(String topic) {
    return isConfig(topic) || inventory.topics().containsKey(topic);
  }

  @Override
  public Duration step() {
    missed.onRunning(store.logTimeMillis());
    if (!turns.tryStart()) {
      return PAUSE_MIN;
    }
    hasReceived.set(false);
    long startNanos = clock.nanos();
    boolean isIdle = turn() && messages.topics().isEmpty();
    missed.onRunning(store.logTimeMillis());
    // Pause in proportion to the time spent, so that frequent config changes cannot monopolize the
    // CPU.
    turns.endAfter(
        Duration.ofNanos(
            Math.clamp(
                4 * (clock.nanos() - startNanos), PAUSE_MIN.toNanos(), PAUSE_MAX.toNanos())));
    if (isIdle) {
      missed.onIdle();
      return Worker.UNTIL_WOKEN;
    }
    return taps.linksOpened() == 0 ? PAUSE_MAX : MissedMessages.PAUSE;
  }

  /// Updates the list of discovered devices and the subscriptions to their topics, and saves the
  /// last message of each topic.
  ///
  /// @return false if the store was unavailable
  private boolean turn() {
    try {
      long now = store.logTimeMillis();
      if (missed.isDue(now, taps.linksOpened()) && sweptMillis != 0) {
        loadMissedMessages(now);
      }
      followTenants();
      if (sweptMillis == 0) {
        keptTopics.load();
        hasChanged.set(true);
        refresh();
      }
      saved.load(this::rememberStored);
      if (isSweepDue.getAndSet(false) || sweptMillis == 0 || now - sweptMillis > SWEEP_MILLIS) {
        refresh();
        sweep(now);
      }
      refresh();
      long count = refreshes.get();
      if (count != followedRefreshes) {
        keptTopics.update(selection.kept(), inventory);
        follow();
        followedRefreshes = count;
        isLoaded = true;
        onRead.run();
      }
      prune(now);
      changes.forgetOld(now);
      saved.save(this::isWanted, false);
      return true;
    } catch (ApiException | RejectedExecutionException e) {
      LOG.debug("Discovery is waiting for the store: {}", e.getMessage());
    }
    return false;
  }

  /// Starts listening for the discovery messages of newly added tenants, and forgets the devices of
  /// tenants that were removed.
  private synchronized void followTenants() {
    Tenancy current = tenancy.get();
    if (topics.isFor(current)) {
      return;
    }
    Set<String> before = topics.tappedFilters();
    topics = new DiscoveryTopics(prefix, current);
    Set<String> after = topics.tappedFilters();
    after.stream().filter(not(before::contains)).forEach(filter -> taps.tap(filter, tap));
    before.stream().filter(not(after::contains)).forEach(filter -> taps.untap(filter, tap));
    hasChanged.set(true);
    isSweepDue.set(true);
  }

  /// Rereads the retained discovery messages, to catch up on those published before startup or
  /// during a network partition. Also forgets messages that have expired or are no longer needed.
  private void sweep(long now) {
    isFull = false;
    if (sweptMillis != 0) {
      messages.removeIf(
          (topic, message) ->
              message.millis() < sweptMillis
                  && (message.payload().length == 0 || !isWanted(topic)));
    }
    Set<String> found = new HashSet<>();
    for (String filter : topics.configFilters()) {
      eachRetained(
          filter,
          (topic, message) -> {
            if (isConfig(topic)) {
              rememberStored(topic, message);
              found.add(topic);
            }
          });
    }
    keptTopics.all().stream()
        .filter(topic -> isConfig(topic) && !found.contains(topic))
        .forEach(
            topic ->
                eachRetained(
                    topic,
                    (unused, message) -> {
                      remember(topic, message);
                      found.add(topic);
                    }));
    messages.removeIf(
        (topic, message) ->
            message.retained()
                && message.millis() < sweptMillis
                && isConfig(topic)
                && !isFull
                && !found.contains(topic));
    hasChanged.set(true);
    sweptMillis = now;
  }

  /// Passes the retained messages that match the filter to the consumer, up to [#RETAINED_MAX]
  /// messages.
  void eachRetained(String filter, BiConsumer<String, LastMessage> consumer) {
    eachRetained(filter, RETAINED_MAX, consumer);
  }

  /// Like [#eachRetained(String, BiConsumer)], but for one page of messages.
  void firstRetained(String filter, BiConsumer<String, LastMessage> consumer) {
    eachRetained(filter, PAGE, consumer);
  }

  void eachRetained(String filter, int max, BiConsumer<String, LastMessage> consumer) {
    String after = null;
    for (int read = 0; read < max && (read == 0 || after != null); read += PAGE) {
      RetainedPage page = BrokerAnswers.await(taps.retained(filter, after, PAGE));
      for (int i = 0; i < page.messages().size(); i++) {
        consumer.accept(
            page.messages().get(i).topic(),
            LastMessage.of(page.messages().get(i), page.storedAtMillis()[i]));
      }
      after = page.next();
    }
  }

  /// Rebuilds the list of discovered devices if the discovery messages have changed.
  synchronized void refresh() {
    if (hasChanged.getAndSet(false)) {
      SortedMap<String, String> payloads = new TreeMap<>();
      // at a limit, the devices that were announced last are left out
      Map<String, Long> ranks = new HashMap<>();
      inventory
          .devices()
          .values()
          .forEach(device -> device.configs().forEach(topic -> ranks.put(topic, 0L)));
      for (String topic : messages.topics()) {
        LastMessage message = messages.get(topic);
        if (message != null && isConfig(topic)) {
          payloads.put(topic, message.text());
          ranks.merge(topic, keptTopics.contains(topic) ? -1 : message.millis(), Math::min);
        }
      }
      selection = selections.get();
      inventory =
          Inventory.of(
              topics,
              payloads,
              payloads.keySet().stream()
                  .sorted(Comparator.comparingLong(topic -> ranks.getOrDefault(topic, 0L)))
                  .toList(),
              selection,
              custom.announcements());
      messages.removeIf((topic, unused) -> inventory.ignored().contains(topic));
      changes.onInventory(inventory);
      refreshes.incrementAndGet();
      leftOut.addAndGet(inventory.isCut() ? 1 : 0);
    }
  }

  /// Listens to the topics of the current devices, and loads their last known messages.
  void follow() {
    synchronized (tapped) {
      followLocked();
    }
  }

  private void followLocked() {
    Set<String> desired = inventory.topics().keySet();
    tapped.forEach(
        (topic, topicTap) -> {
          if (!desired.contains(topic)) {
            taps.untap(topic, topicTap);
          }
        });
    tapped.keySet().retainAll(desired);
    publishedHere.retainAll(desired);
    Set<String> added =
        desired.stream().filter(topic -> !tapped.containsKey(topic)).collect(Collectors.toSet());
    if (added.isEmpty()) {
      return;
    }
    // Remember each message under the announced topic. If that topic contains +, the messages of
    // all matching topics share one entry.
    for (String topic : added) {
      Tap topicTap = new ValueTap(topic);
      tapped.put(topic, topicTap);
      taps.tap(topic, topicTap);
    }
    loadLastMessages(added);
  }

  /// A known message may be outdated, because this node was away or no device used the topic.
  private void loadLastMessages(Set<String> valueTopics) {
    for (String topic : valueTopics) {
      eachRetained(topic, (unused, message) -> rememberIfNewer(topic, message));
    }
    earlyValues.apply(List.copyOf(valueTopics)).stream()
        .sorted(Comparator.comparingLong(EarlyValues.Value::millis))
        .forEach(
            value ->
                rememberIfNewer(
                    value.topic(),
                    new LastMessage(
                        value.payload(), value.millis(), value.clientId(), false, List.of())));
  }

  private void loadMissedMessages(long now) {
    Set<String> valueTopics = inventory.topics().keySet();
    for (String topic : valueTopics) {
      LastMessage known = messages.get(topic);
      if (known != null && known.millis() <= now - SETTLED_MILLIS) {
        messages.backdate(topic, known, earliestMillis(topic, known));
      }
    }
    loadLastMessages(valueTopics);
    isSweepDue.set(true);
  }

  private long earliestMillis(String topic, LastMessage message) {
    return publishedHere.contains(topic)
        ? message.millis()
        : missed.earliestMillis(message.millis());
  }

  private void rememberIfNewer(String topic, LastMessage message) {
    LastMessage known = messages.get(topic);
    if (known == null
        || (known.millis() < message.millis()
            && (message.retained()
                || !(known.retained() && Arrays.equals(known.payload(), message.payload()))))) {
      if (known == null || !Arrays.equals(known.payload(), message.payload())) {
        publishedHere.remove(topic);
      }
      remember(topic, message);
    }
  }

  /// Returns the last messages of a topic, newest first.
  List<EarlyValues.Value> lastMessages(String topic) {
    return Stream.ofNullable(messages.get(topic))
        .flatMap(last -> last.all().stream())
        .map(
            message ->
                new EarlyValues.Value(
                    topic, message.payload(), earliestMillis(topic, message), message.clientId()))
        .toList();
  }

  CurrentValues currentValues() {
    return new CurrentValues(messages, inventory);
  }

  /// Each topic keeps earlier messages, because a message may contain only some of a device's
  /// values. This method discards the earlier messages that no longer provide any current value.
  private void prune(long now) {
    Set<String> crowded = new HashSet<>();
    for (String topic : inventory.topics().keySet()) {
      LastMessage message = messages.get(topic);
      if (message != null
          && message.millis() >= prunedMillis
          && message.earlier().size() >= PRUNE_THRESHOLD) {
        crowded.add(topic);
      }
    }
    prunedMillis = now;
    if (crowded.isEmpty()) {
      return;
    }
    CurrentValues values = currentValues();
    for (DeviceAnnouncement device : inventory.devices().values()) {
      if (device.followedTopics().anyMatch(crowded::contains)) {
        device.entities().forEach(values::of);
        device.availability().forEach(values::of);
      }
    }
    crowded.forEach(
        topic ->
            messages.removeEarlier(
                topic, earlier -> earlier.millis() < now && !values.hasNeeded(earlier)));
  }

  /// Deletes the retained message of a topic, and forgets the topic's last message.
  CompletableFuture<?> remove(String topic) {
    Message empty = Message.of(topic, new byte[0], 1, true);
    return taps.publish(empty).thenRun(() -> onMessage(empty));
  }

  DiscoveryTopics topics() {
    return topics;
  }

  Inventory inventory() {
    return inventory;
  }

  List<LimitCount> limits() {
    return List.of(
        new LimitCount(
            "admin.discovery",
            leftOut.get(),
            "there is no room for more discovered devices or values; a device can have up to 200 values."
                + " Ignore or remove unwanted devices under Devices, Clean up"));
  }

  /// Whether the devices that were announced before this node started have been loaded.
  boolean isLoaded() {
    return isLoaded;
  }

  boolean isAtLimit() {
    return isFull || inventory.isCut();
  }

  /// Stores the last values of the devices. Must be called before the store is closed.
  void saveLastValues() {
    if (!inventory.devices().isEmpty()) {
      try {
        saved.save(this::isWanted, true);
      } catch (ApiException | IllegalStateException | RejectedExecutionException e) {
        LOG.warn("The last values of discovered devices were not stored: {}", e.getMessage());
      }
    }
  }
}
