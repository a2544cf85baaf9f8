package io.relais.cluster.checkpoint;

import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.Transfers;
import io.relais.runtime.Clock;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends checkpoints to other nodes, and downloads checkpoints from them. After a transfer ends,
/// the sender keeps the checkpoint and the log entries after it for [#KEPT]. This lets an
/// interrupted download resume, and lets the receiver catch up afterwards, however long the
/// download took.
///
/// Owner: this object's monitor guards the checkpoints that are kept for other nodes. Only one
/// thread downloads at a time.
public final class CheckpointTransfer implements CheckpointStorage {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointTransfer.class);
  private static final String KIND = "checkpoint";
  private static final String REJECTION = "checkpoint is damaged";
  private static final Duration KEPT = Duration.ofMinutes(3);
  private static final int FILES_MAX = 100_000;

  /// A copy of a checkpoint that this node keeps for one other node to download.
  private static final class Offer {
    final String id = UUID.randomUUID().toString();
    final Path folder;
    int readers;
    long endedNanos;

    Offer(Path folder) {
      this.folder = folder;
    }
  }

  private final Clock clock;
  private final Checkpoints checkpoints;
  private final Transfers transfers;
  private final StoreHealth health;
  private final Map<String, Offer> offers = new HashMap<>(); // keyed by node name
  // the sender's ID for the checkpoint being downloaded, used to resume
  private String downloading = "";

  public CheckpointTransfer(
      Checkpoints checkpoints, Transfers transfers, StoreHealth health, Clock clock) {
    this.health = health;
    this.clock = clock;
    this.checkpoints = checkpoints;
    this.transfers = transfers;
    transfers.offer(KIND, (to, in, out) -> send(to, in.readUTF(), readSizes(in), out));
    transfers.offer(REJECTION, (from, unused, unused2) -> onRejected(from));
  }

  @Override
  public Position newest() {
    return checkpoints.newest();
  }

  @Override
  public void begin(Tables tables) throws IOException {
    checkpoints.begin(tables);
  }

  @Override
  public void finish(Position at) throws IOException {
    checkpoints.finish(at);
  }

  @Override
  public void accept(String name) throws IOException {
    checkpoints.accept(name);
  }

  // ---- sending

  private static Map<String, Long> readSizes(DataInputStream in) throws IOException {
    Map<String, Long> sizes = new HashMap<>();
    for (int left = Math.min(in.readInt(), FILES_MAX); left > 0; left--) {
      sizes.put(in.readUTF(), in.readLong());
    }
    return sizes;
  }

  /// Sends a checkpoint to another node.
  ///
  /// @param resumedId the ID of the [Offer] whose download the receiver wants to resume
  /// @param present how many bytes of each file the receiver already has, keyed by file name
  private void send(String to, String resumedId, Map<String, Long> present, DataOutputStream out)
      throws IOException {
    Offer offer = enter(to, resumedId);
    try {
      out.writeUTF(offer == null ? "" : offer.id);
      out.writeUTF(offer == null ? "" : offer.folder.getFileName().toString());
      Transfers.send(
          offer == null ? List.of() : files(offer.folder),
          offer != null && offer.id.equals(resumedId) ? present : Map.of(),
          out);
    } finally {
      if (offer != null) {
        leave(offer);
      }
    }
  }

  private @Nullable Offer enter(String to, String resumedId) throws IOException {
    synchronized (this) {
      Offer offer = offers.get(to);
      if (offer != null && offer.id.equals(resumedId)) {
        offer.readers++;
        return offer;
      }
    }
    Path held = checkpoints.hold();
    if (held == null) {
      return null;
    }
    var offer = new Offer(held);
    offer.readers++;
    Offer earlier;
    synchronized (this) {
      earlier = offers.put(to, offer);
    }
    if (earlier != null) {
      // the receiver has started over, so its previous transfer is dead
      checkpoints.release(earlier.folder);
    }
    return offer;
  }

  private synchronized void leave(Offer offer) {
    offer.readers--;
    offer.endedNanos = clock.nanos();
  }

  /// Handles a node's report that the checkpoint it downloaded is damaged. Verifies this node's
  /// copy before treating the store as damaged, because the damage may have happened on the
  /// receiving node.
  private void onRejected(String by) throws IOException {
    Offer offer;
    synchronized (this) {
      offer = offers.get(by);
      if (offer == null) {
        return;
      }
      offer.readers++;
    }
    try {
      checkpoints.verify(offer.folder);
      LOG.warn("{} has received a damaged copy of intact data. Check its disk and memory", by);
    } catch (StoreException e) {
      if (!e.isDamage()) {
        throw new IOException("The rejected checkpoint cannot be verified", e);
      }
      health.onDamage(e);
    } finally {
      leave(offer);
    }
  }

  @Override
  public synchronized boolean needsLog() {
    return offers.values().stream().anyMatch(offer -> !isExpired(offer));
  }

  private boolean isExpired(Offer offer) {
    return offer.readers == 0 && clock.nanos() - offer.endedNanos > KEPT.toNanos();
  }

  @Override
  public void release() throws IOException {
    List<Offer> expired;
    synchronized (this) {
      expired = offers.values().stream().filter(this::isExpired).toList();
      offers.values().removeAll(expired);
    }
    for (Offer offer : expired) {
      checkpoints.release(offer.folder);
    }
  }

  // ---- downloading

  /// Downloads the newest checkpoint of another node into [Checkpoints#download]. After a failure,
  /// the next call resumes the download.
  @Override
  public String download(String from, Position after) throws IOException {
    Path into = checkpoints.download();
    String name = receive(from, after, into);
    try {
      if (!name.isEmpty()) {
        checkpoints.verify(into);
      }
      return name;
    } catch (StoreException e) {
      DataDirectory.delete(into);
      reject(from);
      throw new DamagedCopyException(from, e);
    }
  }

  /// Notifies the source that its checkpoint is damaged.
  private void reject(String source) {
    try {
      transfers.ask(source, REJECTION, (unused, unused2) -> true);
    } catch (IOException e) {
      LOG.warn("{} could not be told that its data is damaged: {}", source, e.toString());
    }
  }

  private String receive(String from, Position after, Path into) throws IOException {
    PrivateFiles.createFolder(into);
    String name =
        transfers.ask(
            from,
            KIND,
            (in, out) -> {
              String id = requestRemainder(into, in, out);
              if (id.isEmpty() || !id.equals(downloading)) {
                DataDirectory.delete(into);
                PrivateFiles.createFolder(into);
              } else {
                LOG.info("Resuming the interrupted data download from {}", from);
              }
              downloading = id;
              String sent = in.readUTF();
              if (sent.isEmpty() || Checkpoints.position(sent).index() <= after.index()) {
                return "";
              }
              Transfers.receive(in, into);
              return sent;
            });
    downloading = "";
    return name;
  }

  private String requestRemainder(Path into, DataInputStream in, DataOutputStream out)
      throws IOException {
    List<Path> present = files(into);
    out.writeUTF(downloading);
    out.writeInt(present.size());
    for (Path file : present) {
      out.writeUTF(file.getFileName().toString());
      out.writeLong(Files.size(file));
    }
    out.flush();
    return in.readUTF();
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
