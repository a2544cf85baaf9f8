package io.relais.broker.outbound;

import static java.util.stream.Collectors.toCollection;

import io.relais.broker.loop.Loop;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules the replays (`$replay` subscriptions) of a loop. They take turns and share a cache of
/// pages of stored messages, so the store's work and the memory use do not grow with the number of
/// replays.
///
/// Owner: the loop. Any thread may call [#onStreamsChanged]. Limits: one read at a time. The cache
/// holds at most [#PAGES_MAX] pages with a total of [#BYTES_MAX] bytes. The same byte limit applies
/// to replayed messages that are waiting to be written to session queues. After [#STEPS_MAX] calls
/// of [Replay#step], the replays yield to other work on the loop. A payload larger than
/// [#BYTES_MAX] is charged to [MessageMemory], and is cached only while a replay is sending it.
public final class Replays {
  private static final Logger LOG = LoggerFactory.getLogger(Replays.class);
  static final int PAGE_BYTES = 128 << 10;
  private static final int PAGES_MAX = 64;
  private static final long BYTES_MAX = 4 << 20;
  private static final int STEPS_MAX = 16;

  /// Consecutive messages of one stream, as cached after a read.
  ///
  /// @param endsWithHuge whether the last payload is larger than [#BYTES_MAX], and is therefore
  ///   charged to [MessageMemory]
  private record Page(
      long stream, List<StreamBlock.Entry> entries, long bytes, boolean endsWithHuge) {}

  private final Loop loop;
  private final Set<Replay> all = new HashSet<>();
  private final SequencedSet<Replay> ready = new LinkedHashSet<>();
  private final ArrayDeque<Page> pages = new ArrayDeque<>(); // the newest first
  private final AtomicBoolean changed = new AtomicBoolean();
  private volatile boolean isUsed;
  private long pageBytes;
  private long storingBytes;
  private boolean reading;
  private boolean scheduled;

  public Replays(Loop loop) {
    this.loop = loop;
  }

  public void add(Replay replay) {
    all.add(replay);
    isUsed = true;
  }

  public void remove(Replay replay) {
    replay.end();
    all.remove(replay);
    ready.remove(replay);
    if (all.isEmpty()) {
      isUsed = false;
      shrinkTo(0);
    }
  }

  /// Returns, for each `$replay` subscription, the ID of the stream (a stored message log) that it
  /// reads.
  public List<Long> streams() {
    return all.stream().map(Replay::stream).toList();
  }

  /// Wakes all `$replay` subscriptions, because the stored message streams that they read have
  /// changed. May be called from any thread.
  public void onStreamsChanged() {
    if (isUsed && changed.compareAndSet(false, true)) {
      loop.eventLoop()
          .execute(
              () -> {
                changed.set(false);
                all.forEach(this::wake);
              });
    }
  }

  public void onTick() {
    if (isUsed) {
      releaseHugeIfIdle();
      all.forEach(Replay::onTick);
    }
  }

  private void releaseHugeIfIdle() {
    if (ready.isEmpty() && storingBytes == 0) {
      shrinkTo(BYTES_MAX);
    }
  }

  /// Schedules a call of [Replay#step], behind the replays that are already waiting.
  public void wake(Replay replay) {
    if (all.contains(replay) && replay.canStep()) {
      ready.add(replay);
      schedule();
    }
  }

  private boolean canRun() {
    return !ready.isEmpty() && !reading && storingBytes < BYTES_MAX;
  }

  private void schedule() {
    if (!scheduled && canRun()) {
      scheduled = true;
      // Use `schedule` instead of `execute`, so that the loop serves its sockets first.
      var unused = loop.eventLoop().schedule(this::run, 1, TimeUnit.NANOSECONDS);
    }
  }

  private void run() {
    loop.updateTime();
    try {
      for (int i = 0; i < STEPS_MAX && canRun(); i++) {
        ready.removeFirst().step();
      }
    } catch (RuntimeException e) { // a scheduled task would swallow the exception
      LOG.error("A replay was interrupted by an internal error", e);
    }
    scheduled = false;
    schedule();
  }

  /// Returns cached messages of a stream, starting at an offset. On a cache miss, starts a read,
  /// after which this replay runs first.
  ///
  /// @param bytesMax how many bytes to read on a cache miss
  /// @return the messages, or an empty list on a cache miss
  List<StreamBlock.Entry> entries(Replay replay, StreamState stream, long offset, int bytesMax) {
    for (Page page : pages) {
      long index = offset - page.entries.getFirst().offset();
      if (page.stream == stream.id() && index >= 0 && index < page.entries.size()) {
        return page.entries.subList((int) index, page.entries.size());
      }
    }
    reading = true;
    shrinkTo(BYTES_MAX);
    loop.lane()
        .readStreamInTurn(
            stream.id(),
            offset,
            bytesMax,
            blocks -> {
              reading = false;
              if (all.contains(replay) && keep(replay, stream, blocks)) {
                ready.addFirst(replay);
              }
              schedule();
            });
    return List.of();
  }

  /// Adds a page that has been read to the cache.
  ///
  /// @param stream the state of the stream when the read began
  /// @return false if the page is empty, or if the replay must wait for memory
  private boolean keep(Replay replay, StreamState stream, List<StreamBlock> blocks) {
    List<StreamBlock.Entry> entries =
        blocks.stream()
            .flatMap(block -> block.entries().stream())
            .filter(entry -> entry.offset() < stream.next())
            .collect(toCollection(ArrayList::new));
    if (entries.isEmpty()) {
      return false;
    }
    // Only the last message can be larger than `BYTES_MAX`, because such a message is always the
    // last in its `StreamBlock` and in the page that was read.
    StreamBlock.Entry last = entries.getLast();
    boolean endsWithHuge = last.message().payload().length > BYTES_MAX;
    if (endsWithHuge) {
      if (!replay.hasMemoryFor(last.message())) {
        return false;
      }
      byte[] shared = loop.budgets().messages().beginSending(last.message().payload());
      entries.set(
          entries.size() - 1,
          new StreamBlock.Entry(
              last.offset(), last.arrivalMillis(), last.message().withPayload(shared)));
    }
    long bytes = entries.stream().mapToLong(entry -> entry.message().heapBytes()).sum();
    shrinkTo(BYTES_MAX - bytes);
    if (pages.size() == PAGES_MAX) {
      removeOldest();
    }
    pages.addFirst(new Page(stream.id(), entries, bytes, endsWithHuge));
    pageBytes += bytes;
    return true;
  }

  private void shrinkTo(long bytesMax) {
    while (!pages.isEmpty() && pageBytes > bytesMax) {
      removeOldest();
    }
  }

  private void removeOldest() {
    Page oldest = pages.removeLast();
    pageBytes -= oldest.bytes;
    if (oldest.endsWithHuge) {
      loop.budgets().messages().endSending(oldest.entries.getLast().message().payload());
    }
  }

  void submit(Command.AdvanceReplay command, Consumer<Outcome> done) {
    long bytes =
        command.messages().stream().mapToLong(replayed -> replayed.message().heapBytes()).sum();
    storingBytes += bytes;
    loop.lane()
        .submit(
            command,
            outcome -> {
              storingBytes -= bytes;
              schedule();
              done.accept(outcome);
              // Evict an oversized payload now. If the store is full, sessions need its memory to
              // send their queued messages.
              releaseHugeIfIdle();
            });
  }
}
