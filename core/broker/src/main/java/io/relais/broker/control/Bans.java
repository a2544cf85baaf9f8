package io.relais.broker.control;

import io.relais.api.Ban;
import io.relais.api.BanKind;
import io.relais.broker.access.BanList;
import io.relais.broker.administration.Administration;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the bans, which are stored as JSON documents and passed to the broker as a list. A
/// background thread bans clients that reconnect too often, and removes expired bans. [BanTimes]
/// determines when a ban ends.
///
/// Owner: its lock. Limits: [#BANS_MAX] bans. Only [#COMPARED_MAX] of them can be address ranges or
/// name patterns, because each new client is compared with every range and pattern.
public final class Bans implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Bans.class);
  static final int BANS_MAX = 100_000;
  static final int COMPARED_MAX = 1_000;
  private static final int FLAPPING_QUEUE_MAX = 10_000;
  private static final int REMOVAL_BATCH_SIZE = 10_000;
  private static final long SWEEP_SECONDS = 60;

  /// The key of a ban. There is at most one ban for each kind and value.
  private record Name(io.relais.broker.access.Ban.Kind kind, String value) {
    static Name of(io.relais.broker.access.Ban ban) {
      return new Name(ban.kind(), ban.value());
    }
  }

  /// @param keptUntilMillis the time on the store's clock from which the ban may be deleted
  private record Entry(String id, io.relais.broker.access.Ban ban, long keptUntilMillis) {
    boolean isOver(long nowMillis) {
      return ban.untilMillis() <= nowMillis;
    }
  }

  /// A client that has connected too often, and how long to ban it.
  private record FlappingClient(String clientId, Duration time) {}

  private final Administration broker;
  private final DocumentCollection<Ban> documents;
  private final Map<Name, Entry> entries = new HashMap<>();
  private final BlockingQueue<FlappingClient> flappingClients =
      new LinkedBlockingQueue<>(FLAPPING_QUEUE_MAX);
  private final Thread maintenanceThread =
      Thread.ofPlatform().daemon().name("relais-bans").unstarted(this::runMaintenance);
  private final TimeIds ids;
  private final BanTimes times;

  /// Applies the stored bans. Must be called before a listener opens.
  public Bans(Administration broker) {
    this.broker = broker;
    this.documents = new DocumentCollection<>(broker, "bans", Ban.class);
    this.ids = new TimeIds("%013x", broker.store());
    this.times = new BanTimes(broker.store().calendar());
    refresh();
    broker.documentChanges().follow("bans", this::refresh);
    broker
        .access()
        .onFlapping(
            (clientId, time) -> {
              if (!flappingClients.offer(new FlappingClient(clientId, time))) {
                LOG.debug(
                    "'{}' connects too often, but too many other clients are waiting to be banned",
                    clientId);
              }
            });
    maintenanceThread.start();
  }

  /// Applies the stored bans, which other nodes change too. If two nodes have banned the same
  /// client, the ban that ends last applies.
  private synchronized void refresh() {
    NavigableSet<String> storedIds = documents.ids();
    boolean anyRemoved = entries.values().removeIf(entry -> !storedIds.contains(entry.id));
    var known = new HashSet<String>();
    entries.values().forEach(entry -> known.add(entry.id));
    List<io.relais.broker.access.Ban> added = new ArrayList<>();
    for (String id : storedIds) {
      Ban stored = known.contains(id) ? null : documents.get(id);
      if (stored != null) {
        var ban = parse(stored, times.endMillis(stored));
        Entry existing = entries.get(Name.of(ban));
        if (existing == null || existing.ban.untilMillis() < ban.untilMillis()) {
          entries.put(Name.of(ban), entry(id, ban, stored));
          added.add(ban);
        }
      }
    }
    if (anyRemoved || !added.isEmpty()) {
      putInForce(added);
    }
  }

  /// Recalculates when each ban ends, after the system clock has jumped.
  public synchronized void onClockStep() {
    long now = broker.store().logTimeMillis();
    List<io.relais.broker.access.Ban> resumed = new ArrayList<>();
    for (Entry before : List.copyOf(entries.values())) {
      Ban stored = documents.get(before.id);
      if (stored != null) {
        var ban = parse(stored, times.endMillis(stored));
        Entry after = entry(before.id, ban, stored);
        entries.put(Name.of(ban), after);
        if (before.isOver(now) && !after.isOver(now)) {
          resumed.add(ban);
        }
      }
    }
    putInForce(resumed);
  }

  private Entry entry(String id, io.relais.broker.access.Ban ban, Ban stored) {
    return new Entry(id, ban, times.keptUntilMillis(stored, broker.store().logTimeMillis()));
  }

  private static io.relais.broker.access.Ban parse(Ban apiBan, long endMillis) {
    BanKind kind = apiBan.kind();
    String value = apiBan.value();
    if (kind == null || value == null) {
      throw ApiException.invalid(kind == null ? "kind" : "value", "is missing");
    }
    try {
      return io.relais.broker.access.Ban.of(
          switch (kind) {
            case CLIENT -> io.relais.broker.access.Ban.Kind.CLIENT;
            case USER -> io.relais.broker.access.Ban.Kind.USER;
            case ADDRESS -> io.relais.broker.access.Ban.Kind.ADDRESS;
            case CLIENT_PATTERN -> io.relais.broker.access.Ban.Kind.CLIENT_PATTERN;
            case USER_PATTERN -> io.relais.broker.access.Ban.Kind.USER_PATTERN;
          },
          value,
          endMillis);
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid("value", String.valueOf(e.getMessage()));
    }
  }

  private void putInForce(Collection<io.relais.broker.access.Ban> added) {
    broker
        .access()
        .setBans(
            new BanList(entries.values().stream().map(Entry::ban).toList()), new BanList(added));
  }

  public NavigableSet<String> ids() {
    return documents.ids();
  }

  /// Returns the ban, or null if it does not exist or has expired.
  public @Nullable Ban get(String id) {
    Ban ban = documents.get(id);
    return ban == null || times.endMillis(ban) <= broker.store().logTimeMillis()
        ? null
        : times.inCalendarTime(ban);
  }

  /// @param given supplies the kind, value, reason and end time of the ban
  /// @return the new ban
  public synchronized Ban add(Ban given, String by) {
    long now = broker.store().logTimeMillis();
    var ban = parse(given, times.endMillis(given));
    Entry existing = entries.get(Name.of(ban));
    if (existing != null && !existing.isOver(now)) {
      throw ApiException.conflict(
          "The %s '%s' is already banned (ban ID %s)"
              .formatted(ban.kind().label(), ban.value(), existing.id()));
    }
    if (isFull(now)) {
      throw ApiException.conflict("There are %d bans, which is the limit".formatted(BANS_MAX));
    }
    if (ban.isCompared() && isFullOfCompared(now)) {
      throw ApiException.conflict(
          "There are %d range and pattern bans, which is the limit".formatted(COMPARED_MAX));
    }
    Ban created = create(ban, given.reason(), given.until(), by, now);
    documents.put(String.valueOf(created.id()), created);
    enter(ban, created);
    putInForce(List.of(ban));
    return times.inCalendarTime(created);
  }

  private boolean isFull(long now) {
    if (entries.size() >= BANS_MAX) {
      removeAll(entry -> entry.isOver(now));
    }
    return entries.size() >= BANS_MAX;
  }

  private boolean isFullOfCompared(long now) {
    if (compared() >= COMPARED_MAX) {
      removeAll(entry -> entry.ban.isCompared() && entry.isOver(now));
    }
    return compared() >= COMPARED_MAX;
  }

  private long compared() {
    return entries.values().stream().filter(entry -> entry.ban.isCompared()).count();
  }

  private Ban create(
      io.relais.broker.access.Ban ban,
      @Nullable String reason,
      @Nullable Instant until,
      String by,
      long now) {
    BanKind kind = BanKind.valueOf(ban.kind().name());
    return new Ban(ids.next(now), kind, ban.value(), reason, Instant.ofEpochMilli(now), until, by);
  }

  private void enter(io.relais.broker.access.Ban ban, Ban stored) {
    Entry over = entries.put(Name.of(ban), entry(String.valueOf(stored.id()), ban, stored));
    if (over != null) {
      documents.drop(over.id());
    }
  }

  /// @return the removed ban, or null if it did not exist
  public synchronized @Nullable Ban remove(String id) {
    Ban ban = get(id);
    if (ban == null) {
      return null;
    }
    documents.drop(id);
    refresh();
    return ban;
  }

  // ---- automatic bans

  private void runMaintenance() {
    try {
      long sweptNanos = System.nanoTime();
      while (true) {
        List<FlappingClient> batch = new ArrayList<>();
        FlappingClient first = flappingClients.poll(SWEEP_SECONDS, TimeUnit.SECONDS);
        if (first != null) {
          batch.add(first);
          flappingClients.drainTo(batch);
        }
        try {
          banFlapping(batch);
          if (System.nanoTime() - sweptNanos >= TimeUnit.SECONDS.toNanos(SWEEP_SECONDS)) {
            sweptNanos = System.nanoTime();
            sweep();
          }
        } catch (RuntimeException e) {
          LOG.warn("Cannot store bans: {}", e.toString());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the node is stopping
    }
  }

  /// Bans clients that have connected too often. The bans are applied before they are stored, so
  /// that they take effect quickly.
  private synchronized void banFlapping(List<FlappingClient> batch) {
    long now = broker.store().logTimeMillis();
    List<io.relais.broker.access.Ban> added = new ArrayList<>();
    Map<String, Ban> created = new LinkedHashMap<>();
    for (FlappingClient flapping : batch) {
      long until = now + flapping.time.toMillis();
      var ban =
          new io.relais.broker.access.Ban(
              io.relais.broker.access.Ban.Kind.CLIENT, flapping.clientId, until);
      Entry existing = entries.get(Name.of(ban));
      if (existing != null && !existing.isOver(now) || isFull(now)) {
        continue;
      }
      Ban stored =
          create(
              ban,
              BanTimes.FLAPPING_REASON,
              Instant.ofEpochMilli(until),
              BanTimes.BY_FLAPPING,
              now);
      enter(ban, stored);
      added.add(ban);
      created.put(String.valueOf(stored.id()), stored);
    }
    if (!added.isEmpty()) {
      putInForce(added);
      documents.putAll(created);
    }
  }

  private synchronized void sweep() {
    long now = broker.store().logTimeMillis();
    removeAll(entry -> entry.keptUntilMillis <= now);
  }

  private void removeAll(Predicate<Entry> isOver) {
    List<Entry> over = entries.values().stream().filter(isOver).limit(REMOVAL_BATCH_SIZE).toList();
    if (over.isEmpty()) {
      return;
    }
    documents.dropAll(over.stream().map(Entry::id).toList());
    over.forEach(entry -> entries.remove(Name.of(entry.ban)));
    putInForce(List.of());
  }

  @Override
  public void close() {
    maintenanceThread.interrupt();
    try {
      maintenanceThread.join(TimeUnit.SECONDS.toMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
