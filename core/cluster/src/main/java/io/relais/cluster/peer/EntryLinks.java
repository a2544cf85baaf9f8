package io.relais.cluster.peer;

import io.relais.cluster.peer.Peers.Request;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends log entries to the leader. A transfer may take any amount of time, as long as it makes
/// progress. The leader responds with a receipt that says whether it has accepted the entry.
///
/// Owner: one thread calls [#send], and one thread calls [#offer]. Any thread may close. Limits:
/// [#ENTRY_BYTES_MAX] per entry.
final class EntryLinks {
  private static final Logger LOG = LoggerFactory.getLogger(EntryLinks.class);
  private static final int ENTRY_BYTES_MAX = 32 << 20;

  // fits into an empty socket buffer, so that `offer` never blocks
  private static final int OFFERED_BYTES_MAX = 16 * 1024;
  private static final int UNREAD_MAX = 256;

  // The leader's response codes.
  private static final int READING = 0;
  private static final int TAKEN = 1;
  private static final int REFUSED = 2;

  private final Peers peers;
  private final Map<String, Link> links = new ConcurrentHashMap<>();

  private final ReentrantLock sending = new ReentrantLock(); // guards the three fields below
  private @Nullable Link proven; // the connection on which the leader accepted the last log entry
  // the last log entry that `offer` wrote to the connection in `proven`
  private byte @Nullable [] offered;
  // how many of the leader's responses on the connection in `proven` are still unread
  private int unread;

  EntryLinks(Peers peers) {
    this.peers = peers;
  }

  /// Writes a small entry without waiting for the leader's response. Call this only after the
  /// previous entry has appeared in the log. The leader has then read everything that was written,
  /// so the write cannot block.
  boolean offer(String leader, byte[] entry) {
    if (entry.length > OFFERED_BYTES_MAX || !sending.tryLock()) {
      return false;
    }
    try {
      if (proven == null || !proven.equals(links.get(leader)) || unread == UNREAD_MAX) {
        return false;
      }
      Peers.write(entry, proven.out);
      offered = entry;
      unread++;
      return true;
    } catch (IOException e) {
      onFailure(leader, e);
      return false;
    } finally {
      sending.unlock();
    }
  }

  Receipt send(String leader, byte[] entry) {
    sending.lock();
    try {
      Link link = links.get(leader);
      if (link == null) {
        link = peers.openWatched(leader, Request.ANSWERED_ENTRY);
        links.put(leader, link);
      }
      if (proven != null && !proven.equals(link)) {
        // do not reuse the previous link, because it may have unread responses
        links.values().remove(proven);
        Peers.close(proven);
      }
      int receipts = link.equals(proven) ? unread : 0;
      if (receipts == 0 || !Arrays.equals(offered, entry)) {
        Peers.write(entry, link.out);
        receipts++;
      }
      for (; receipts > 1; receipts--) {
        var unused = receipt(link);
      }
      Receipt last = receipt(link);
      proven = last == Receipt.TAKEN ? link : null;
      unread = 0;
      return last;
    } catch (IOException e) {
      onFailure(leader, e);
      return Receipt.REFUSED;
    } finally {
      sending.unlock();
    }
  }

  private void onFailure(String leader, IOException cause) {
    LOG.debug("An entry did not reach {}: {}", leader, cause.toString());
    close(leader);
  }

  private static Receipt receipt(Link link) throws IOException {
    int response;
    do {
      response = link.in.readUnsignedByte();
    } while (response == READING);
    return response == TAKEN ? Receipt.TAKEN : Receipt.REFUSED;
  }

  /// Receives entries on the leader's end of a connection, until the connection closes.
  static void receive(Link link, boolean isAnswered, Predicate<byte[]> log) throws IOException {
    link.socket.setSoTimeout(0); // no timeout, because the sender may be idle
    while (true) {
      if (isAnswered) {
        respond(link, log.test(readInParts(link)) ? TAKEN : REFUSED);
      } else {
        var unused = log.test(link.read(ENTRY_BYTES_MAX));
      }
    }
  }

  /// Reads an entry, and sends `READING` to the sender after each part. Much of the entry can still
  /// be in transit after the sender has written all of it, so the sender could otherwise time out
  /// while it waits for the response.
  private static byte[] readInParts(Link link) throws IOException {
    return link.readFully(link.readLength(ENTRY_BYTES_MAX), () -> respond(link, READING));
  }

  private static void respond(Link link, int response) throws IOException {
    link.out.writeByte(response);
    link.out.flush();
  }

  void close(String leader) {
    Peers.close(links.remove(leader));
  }

  void close() {
    links.keySet().forEach(this::close);
  }
}
