package io.relais.storage.tools;

import io.relais.storage.DataDirectory;
import io.relais.storage.Meta;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Checks the files and records of a store, and reports what the store contains. Does not change
/// the state.
public final class StoreCheck {
  /// The maximum number of problems that a report describes. Further problems are only counted.
  public static final int DAMAGES_MAX = 100;

  private static final long CACHE_BYTES = 32 << 20;

  private StoreCheck() {}

  /// @param where names a file and a position in it, or a record
  /// @param what a description of the problem
  public record Damage(String where, String what) {
    @Override
    public String toString() {
      return where + ": " + what;
    }
  }

  /// The contents of a store, and the problems found in it.
  ///
  /// @param position the number of commands that were applied
  /// @param logTimeMillis the time on the store's clock: the highest timestamp of all applied
  ///   commands
  /// @param wallMillis the system time when the last batch was committed, or 0 if never
  /// @param queues the number of queues that have or had entries
  /// @param bytes the size of all messages, each counted once
  /// @param diskBytes the size of all files
  /// @param damages the first problems found, at most [#DAMAGES_MAX]
  /// @param damageCount the total number of problems
  public record Report(
      int format,
      long position,
      long logTimeMillis,
      long wallMillis,
      int sessions,
      int subscriptions,
      int queues,
      long queuedMessages,
      long bytes,
      int retainedMessages,
      int delayedMessages,
      int users,
      long diskBytes,
      List<Damage> damages,
      int damageCount) {
    public Report {
      damages = List.copyOf(damages);
    }

    public boolean isSound() {
      return damageCount == 0;
    }
  }

  /// The results of the check so far.
  static final class Findings {
    final List<Damage> damages = new ArrayList<>();
    int damageCount;
    Meta meta = Meta.EMPTY;
    int sessions;
    int subscriptions;
    int queues;
    long queuedMessages;
    long bytes; // size of all messages and wills
    int retained;
    long retainedBytes;
    int delayed;
    int users;

    void damage(String where, String problem) {
      if (damageCount++ < DAMAGES_MAX) {
        damages.add(new Damage(where, problem));
      }
    }

    Report report(int format, long diskBytes) {
      return new Report(
          format,
          meta.position(),
          meta.logTimeMillis(),
          meta.wallMillis(),
          sessions,
          subscriptions,
          queues,
          queuedMessages,
          meta.bytes(),
          retained,
          delayed,
          users,
          diskBytes,
          damages,
          damageCount);
    }
  }

  /// Checks the logs, the checksums of all files, and the records.
  ///
  /// @param directory the data directory, which the caller has locked so that nothing writes to it
  public static Report check(DataDirectory directory) throws IOException {
    var found = new Findings();
    Path state = directory.state();
    long diskBytes = bytes(directory.path());
    for (TableEngine.Damage damage : directory.engine().checkLog(state)) {
      found.damage(
          "%s at byte %d".formatted(damage.file(), damage.offset()),
          "the record is damaged, and is followed by data that was synced later");
    }
    if (directory.hasTables()) {
      try (Tables tables = directory.openTablesToRead(CACHE_BYTES)) {
        try {
          tables.verify();
          directory.engine().checkFiles(state);
        } catch (StoreException e) {
          found.damage(state.toString(), String.valueOf(e.getMessage()));
        }
        new RecordCheck(tables, found).run();
      } catch (StoreException e) {
        found.damage(state.toString(), String.valueOf(e.getMessage()));
      }
    } else if (DataDirectory.wasUsed(directory.path())) {
      found.damage(state.toString(), "the tables are missing");
    }
    return found.report(directory.format(), diskBytes);
  }

  /// Checks only the records.
  public static Report check(Tables tables) {
    var found = new Findings();
    new RecordCheck(tables, found).run();
    return found.report(DataDirectory.FORMAT, 0);
  }

  private static long bytes(Path folder) throws IOException {
    long sum = 0;
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sum += Files.size(file);
      }
    }
    return sum;
  }
}
