package io.relais.broker.outbound;

import io.relais.broker.loop.Loop;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.StreamBlock;
import java.util.ArrayDeque;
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

/// The replays of a loop. They take turns and share a page cache, so the applier's work and the
/// memory use do not grow with the number of replays.
///
/// Owner: the loop. Any thread may call [#onStreamsChanged]. Limits: one read at a time;
/// [#PAGES_MAX] pages totaling [#BYTES_MAX], and as many bytes in pending queue writes;
/// [#STEPS_MAX] steps before yielding to other work on the loop.
public final class Replays {
  private static final Logger LOG = LoggerFactory.getLogger(Replays.class);
  static final int PAGE_BYTES = 128 << 10;
  private static final int PAGES_MAX = 64;
  private static final long BYTES_MAX = 4 << 20;
  private static final int STEPS_MAX = 16;

  private record Page(long stream, List<StreamBlock.Entry> entries, long bytes) {}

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
    all.remove(replay);
    ready.remove(replay);
    if (all.isEmpty()) {
      isUsed = false;
      pages.clear();
      pageBytes = 0;
    }
  }

  /// The ID of the stream of each replay.
  public List<Long> streams() {
    return all.stream().map(Replay::stream).toList();
  }

  /// Any thread.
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
      if (pageBytes > BYTES_MAX && ready.isEmpty()) { // one page with a huge message
        pages.clear();
        pageBytes = 0;
      }
      all.forEach(Replay::onTick);
    }
  }

  /// Gives a replay a turn after those that are waiting.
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
      // Not with `execute`, because the loop must serve its sockets in between.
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

  /// Some messages of a stream, beginning at an offset.
  ///
  /// @param bytesMax how much to read on a cache miss
  /// @return empty on a cache miss. The replay gets the first turn after the read
  List<StreamBlock.Entry> entries(Replay replay, long offset, int bytesMax) {
    long stream = replay.stream();
    for (Page page : pages) {
      long index = offset - page.entries.getFirst().offset();
      if (page.stream == stream && index >= 0 && index < page.entries.size()) {
        return page.entries.subList((int) index, page.entries.size());
      }
    }
    reading = true;
    loop.lane()
        .readStream(
            stream,
            offset,
            bytesMax,
            blocks -> {
              reading = false;
              if (!blocks.isEmpty() && all.contains(replay)) {
                keep(stream, blocks);
                ready.addFirst(replay);
              }
              schedule();
            });
    return List.of();
  }

  private void keep(long stream, List<StreamBlock> blocks) {
    List<StreamBlock.Entry> entries =
        blocks.stream().flatMap(block -> block.entries().stream()).toList();
    long bytes = entries.stream().mapToLong(entry -> entry.message().bytes()).sum();
    pageBytes += bytes;
    while (!pages.isEmpty() && (pages.size() >= PAGES_MAX || pageBytes > BYTES_MAX)) {
      pageBytes -= pages.removeLast().bytes;
    }
    pages.addFirst(new Page(stream, entries, bytes));
  }

  void submit(Command.AdvanceReplay command, Consumer<Outcome> done) {
    long bytes = command.messages().stream().mapToLong(one -> one.message().bytes()).sum();
    storingBytes += bytes;
    loop.lane()
        .submit(
            command,
            outcome -> {
              storingBytes -= bytes;
              schedule();
              done.accept(outcome);
            });
  }
}
