package io.relais.cluster.peer;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Implements [LogLinks] on the port of [Peers], which also provides TLS and checks the identity of
/// connecting nodes.
final class PeerLogLinks implements LogLinks {
  private record Open(Link link) implements LogLinks.Line {
    @Override
    public synchronized void send(byte[] frame) throws IOException {
      Peers.write(frame, link.out);
    }

    @Override
    public synchronized void send(int length, LogLinks.Content content) throws IOException {
      link.out.writeInt(length);
      content.writeTo(link.out);
      link.out.flush();
    }

    @Override
    public byte[] receive(int bytesMax, Duration timeout) throws IOException {
      link.socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
      return link.read(bytesMax);
    }

    @Override
    public void close() {
      Peers.close(link);
    }
  }

  private final Peers peers;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private volatile LogLinks.@Nullable Server server;
  private volatile boolean isPaused;

  PeerLogLinks(Peers peers) {
    this.peers = peers;
  }

  @Override
  public LogLinks.Line open(String member) throws IOException {
    requireActive();
    return track(peers.openWatched(member, Peers.Request.LOG));
  }

  private void requireActive() throws IOException {
    if (isPaused) {
      throw new IOException("This node has stepped aside");
    }
  }

  private Open track(Link link) {
    links.removeIf(other -> other.plain.isClosed());
    links.add(link);
    if (isPaused) {
      Peers.close(link);
    }
    return new Open(link);
  }

  /// Cuts the connections that carry the log, or allows them again. See [PeerView#pauseLog].
  void pause(boolean next) {
    isPaused = next;
    if (next) {
      links.forEach(Peers::close);
    }
  }

  @Override
  public void setServer(LogLinks.@Nullable Server next) {
    server = next;
  }

  boolean isPaused() {
    return isPaused;
  }

  void handleConnection(String member, Link link) throws IOException {
    LogLinks.Server currentServer = server;
    requireActive();
    if (currentServer != null) {
      Link.readPromptly("relais-log-from-" + member, () -> currentServer.serve(track(link)));
    }
  }
}
