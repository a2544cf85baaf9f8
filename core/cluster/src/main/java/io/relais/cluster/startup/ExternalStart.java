package io.relais.cluster.startup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.relais.cluster.checkpoint.CheckpointTransfer;
import io.relais.cluster.checkpoint.Checkpoints;
import io.relais.cluster.log.ExternalLog;
import io.relais.cluster.log.LogCursor;
import io.relais.cluster.log.LogCursor.Finding;
import io.relais.cluster.log.LogServer;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.Clock;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a node whose cluster log is stored on an external server ([LogServer]). The node needs a
/// checkpoint whose last log record is still on the server. Until the node has such a checkpoint,
/// its tables are left untouched, because they may be the only copy of the data.
///
/// Owner: the thread that starts the node, except for [#waitsFor] and [#remember].
public final class ExternalStart {
  private static final Logger LOG = LoggerFactory.getLogger(ExternalStart.class);
  private static final long RETRY_MILLIS = 1_000;
  private static final Pattern POSITION = Pattern.compile("(\\d{19}) (\\d{19})\n");

  private final Clock clock;
  private final ClusterSettings settings;
  private final LogServer server;
  private final Checkpoints checkpoints;
  private final CheckpointTransfer transfer;
  private final Peers peers;
  private final Path appliedFile;
  private volatile @Nullable String waitsFor;
  private @Nullable String loss;

  public ExternalStart(
      ClusterSettings settings,
      LogServer server,
      Checkpoints checkpoints,
      CheckpointTransfer transfer,
      Peers peers,
      Path logFolder,
      Clock clock) {
    this.clock = clock;
    this.settings = settings;
    this.server = server;
    this.checkpoints = checkpoints;
    this.transfer = transfer;
    this.peers = peers;
    this.appliedFile = logFolder.resolve("applied");
  }

  /// Returns the reason why the node cannot start yet, or null. May be called from any thread.
  public @Nullable String waitsFor() {
    return waitsFor;
  }

  /// Creates the log of a new cluster.
  ///
  /// @return the log position at which the cluster's first checkpoint is to be made
  public Position begin(UUID cluster) throws InterruptedException {
    Position first = execute(() -> LogCursor.begin(server, cluster, clock));
    waitsFor = null;
    return first;
  }

  /// Waits until this node has a checkpoint whose last record is still on the log server. If
  /// necessary, copies such a checkpoint from another node.
  public void findCheckpoint(UUID cluster) throws IOException, InterruptedException {
    Position applied = remembered();
    if (applied != null && check(cluster, applied) == Finding.LOST) {
      loss =
          "%s has lost record %d, which this node had applied. Acknowledged messages may be lost"
              .formatted(server, applied.index());
      LOG.error("The cluster's log is shorter than before: {}", loss);
    }
    while (!hasOwnCheckpoint(cluster) && !tryCopyCheckpoint(cluster)) {
      waitsFor =
          "No checkpoint on this node matches %s. Waiting for a running node to copy data from. If no node can start, see 'If the log is lost' in docs/external-log.md"
              .formatted(server);
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }
    waitsFor = null;
  }

  private boolean hasOwnCheckpoint(UUID cluster) throws IOException, InterruptedException {
    for (Position checkpoint : checkpoints.newestFirst()) {
      if (check(cluster, checkpoint) == Finding.PRESENT) {
        checkpoints.deleteAfter(checkpoint);
        return true;
      }
    }
    return false;
  }

  /// Copies a checkpoint whose last record is still on the log server, and returns whether that
  /// succeeded. Only healthy nodes are used as sources. They know a leader, which shows that they
  /// have checked their own data against the log.
  private boolean tryCopyCheckpoint(UUID cluster) throws IOException, InterruptedException {
    for (Presence other : peers.presentNow().values()) {
      String name = other.isHealthy() ? download(other.node()) : "";
      if (!name.isEmpty() && check(cluster, Checkpoints.position(name)) == Finding.PRESENT) {
        checkpoints.clear();
        checkpoints.accept(name);
        LOG.info("Copied the data from {}", other.node());
        return true;
      }
    }
    return false;
  }

  private String download(String from) throws IOException {
    try {
      return transfer.download(from, Position.NONE);
    } catch (IOException e) {
      LOG.warn("The checkpoint of {} could not be fetched: {}", from, e.toString());
      return "";
    }
  }

  private Finding check(UUID cluster, Position at) throws InterruptedException {
    return execute(() -> LogCursor.check(server, cluster, at, clock));
  }

  private interface ServerRequest<T> {
    T execute() throws IOException, InterruptedException;
  }

  /// Retries a request until the server responds.
  private <T> T execute(ServerRequest<T> request) throws InterruptedException {
    while (true) {
      try {
        return request.execute();
      } catch (IOException e) {
        waitsFor = "Waiting for the cluster's log: " + e.getMessage();
      }
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }
  }

  public ReplicatedLog open(
      UUID cluster,
      KnownMembers members,
      ReplicatedLog.Replica replica,
      Consumer<Throwable> failed) {
    return new ExternalLog(
        new ExternalLog.Settings(
            cluster, settings.node(), server, () -> members.roster().names(), this::remember, loss),
        replica,
        failed,
        clock);
  }

  /// Writes the position of a recently applied log entry to a file, so that the next start can
  /// report if the log server has lost that entry. The file is not synced, because only that report
  /// depends on it. Called by the log's thread.
  private void remember(Position applied) {
    try (FileChannel file = PrivateFiles.open(appliedFile, CREATE, WRITE)) {
      String line = "%019d %019d\n".formatted(applied.index(), applied.term());
      file.write(ISO_8859_1.encode(line), 0);
    } catch (IOException e) {
      LOG.debug("{} cannot be written: {}", appliedFile, e.toString());
    }
  }

  private @Nullable Position remembered() throws IOException {
    Matcher found =
        POSITION.matcher(
            Files.exists(appliedFile) ? Files.readString(appliedFile, ISO_8859_1) : "");
    return found.matches()
        ? new Position(Long.parseLong(found.group(2)), Long.parseLong(found.group(1)))
        : null;
  }
}
