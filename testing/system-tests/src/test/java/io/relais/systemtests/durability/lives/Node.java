package io.relais.systemtests.durability.lives;

import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.storage.DataDirectory;
import io.relais.storage.tools.StoreCheck;
import io.relais.systemtests.durability.History;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.FaultyDisk.Fault;
import io.relais.testkit.FaultyDisk.Remains;
import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The broker under test and its disk. The broker is a process with small limits that is killed and
/// restarted again and again.
///
/// Owner: the thread that runs [Lives].
final class Node {
  /// How a run of the broker ends.
  enum Death {
    /// SIGKILL at a random moment.
    KILL,
    /// SIGKILL between two writes to the disk.
    AT_WRITE,
    /// SIGKILL between a write and its sync.
    AT_SYNC,
    /// SIGKILL, after which only synced data is guaranteed to be on the disk.
    POWER_CUT,
    /// A write fails because the disk is full, and the process exits by itself.
    NO_SPACE,
    /// SIGTERM.
    STOP
  }

  /// The maximum number of QoS 1 and 2 messages that a publisher may have in flight.
  static final int RECEIVE_MAXIMUM = 2;

  /// The maximum number of QoS 1 and 2 messages in flight to a subscriber.
  static final int WINDOW_MAX = 3;

  private static final int RETAINED_MAX = 4;
  private static final int DELAYED_MAX = 4;

  /// Free space that is below the disk reserve but above half of it, so that the broker refuses
  /// messages but still accepts clients.
  private static final long NEARLY_FULL_BYTES = 400L << 20;

  private static final Duration END_MAX = Duration.ofSeconds(60);
  private static final Pattern API = Pattern.compile("http://127\\.0\\.0\\.1:\\d+");

  private final FaultyDisk disk;
  private final Path data;
  private final int queueMessages;
  private final History history;
  private @Nullable RelaisProcess process;
  private URI api = URI.create("http://127.0.0.1");
  private int deaths;
  private boolean wasFull;

  /// Whether a disk fault has been injected that will end the process.
  private boolean isDoomed;

  Node(Path home, int queueMessages, History history) {
    this.disk = new FaultyDisk(home);
    this.data = disk.watched().resolve("data");
    this.queueMessages = queueMessages;
    this.history = history;
  }

  /// Starts the broker process.
  ///
  /// @return false if the process died during startup, which is expected only after [#doom] has
  ///   injected a disk fault
  boolean start(String nodeId) {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "store=disk",
                "data=" + data,
                "node.id=" + nodeId,
                "admin.password=" + Rules.PASSWORD,
                "limits.receive-maximum=" + RECEIVE_MAXIMUM,
                "limits.max-inflight=" + WINDOW_MAX,
                "limits.queue-messages=" + queueMessages,
                "limits.queue-full=drop-oldest",
                "limits.retained-messages=" + RETAINED_MAX,
                "limits.delayed-messages=" + DELAYED_MAX));
    while (true) {
      RelaisProcess started =
          RelaisProcess.launch(disk.environment(), settings.toArray(String[]::new));
      process = started;
      try {
        Matcher line = API.matcher(started.process().awaitReady());
        api = URI.create(line.find() ? line.group() : "none");
        history.note("the broker is ready as " + nodeId + ", process " + started.pid());
        return true;
      } catch (AssertionError e) {
        if (!RelaisProcess.isPortTaken(e)) {
          if (!isDoomed) {
            history.violation("the broker does not start: " + e.getMessage());
          }
          return false;
        }
        started.close();
      }
    }
  }

  InetSocketAddress address() {
    return running().tcp();
  }

  URI api() {
    return api;
  }

  boolean isAlive() {
    RelaisProcess now = process;
    return now != null && now.process().isAlive();
  }

  private RelaisProcess running() {
    RelaisProcess now = process;
    if (now == null) {
      throw new IllegalStateException("no broker was started");
    }
    return now;
  }

  int deaths() {
    return deaths;
  }

  /// Whether the broker may refuse the message with 0x97 (quota exceeded). It may if the disk has
  /// been nearly full, or if the message is retained or delayed, because the test sets small limits
  /// on such messages.
  boolean mayRefuse(Message message) {
    return wasFull || message.topic.startsWith(Shelf.PREFIX) || message.delaySeconds > 0;
  }

  /// Makes the disk appear nearly full, or reverts this.
  void fill(boolean full) {
    wasFull |= full;
    history.note(full ? "the disk is nearly full" : "the disk has room");
    disk.free(full ? NEARLY_FULL_BYTES : 0);
  }

  /// Injects a disk fault that ends the process after `passes` more successful writes or syncs.
  /// Does nothing if `death` ends the process without a disk fault, as `KILL` does.
  void doom(Death death, int passes) {
    isDoomed = true;
    switch (death) {
      case AT_WRITE -> disk.killAtWrite(passes);
      case AT_SYNC -> disk.killAtSync(passes);
      case NO_SPACE -> disk.failWrites(Fault.ENOSPC, passes);
      case KILL, POWER_CUT, STOP -> isDoomed = false;
    }
  }

  /// Ends the process if it is still running, and checks the store that it left behind.
  void end(Death death, Random random) {
    RelaisProcess dying = running();
    if (death == Death.STOP) {
      dying.process().terminate();
    } else {
      dying.process().kill();
    }
    dying.process().awaitEnd(END_MAX);
    dying.close();
    deaths++;
    wasFull = false;
    isDoomed = false;
    disk.heal();
    history.note("the broker is dead: " + death);
    if (death == Death.POWER_CUT) {
      Remains remains = Remains.values()[random.nextInt(Remains.values().length)];
      history.note(disk.cut(remains, random).toString());
    }
    if (disk.violations() > 0) {
      history.violation("the image of the disk is wrong: " + dying.output());
    }
    check();
  }

  private void check() {
    try (DataDirectory directory = DataDirectory.openExisting(data, new RocksEngine())) {
      StoreCheck.Report report = StoreCheck.check(directory);
      if (!report.isSound()) {
        history.violation("the store is damaged: " + report.damages());
      }
      history.note("the store is at " + report.position());
    } catch (IOException e) {
      history.violation("the store cannot be checked: " + e.getMessage());
    }
  }

  String output() {
    RelaisProcess last = process;
    return last == null ? "" : last.output();
  }

  void close() {
    RelaisProcess last = process;
    if (last != null) {
      last.process().kill();
      last.close();
    }
  }
}
