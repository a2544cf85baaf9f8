package io.relais.plugins.raft;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.peer.LogLinks;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// The connections of a node whose peers are played by a test. They use no sockets.
///
/// Owner: any thread.
final class ScriptedLinks implements LogLinks {
  /// Responds to the requests of the node under test.
  interface Peer {
    byte[] respond(byte[] request) throws IOException;
  }

  /// The peers that accept connections, keyed by name.
  final Map<String, Peer> peers = new ConcurrentHashMap<>();

  /// Runs on the connecting thread, before a peer accepts a connection.
  volatile Runnable beforeAccept = () -> {};

  private volatile @Nullable Server server;

  /// Passes a request to the node over a new connection, and returns when the node is ready to read
  /// the next one.
  ///
  /// @return the response. It fails if the node closes the connection instead
  CompletableFuture<byte[]> deliver(byte[] request) {
    var response = new CompletableFuture<byte[]>();
    var drained = new EOFException();
    var line =
        new Line() {
          private boolean isRead;

          @Override
          public byte[] receive(int bytesMax, Duration timeout) throws IOException {
            if (isRead) {
              throw drained;
            }
            isRead = true;
            return request;
          }

          @Override
          public void send(byte[] frame) {
            response.complete(frame);
          }

          @Override
          public void close() {
            response.completeExceptionally(new EOFException("The node closed the connection"));
          }
        };
    try {
      requireNonNull(server).serve(line);
    } catch (IOException e) {
      if (!e.equals(drained)) {
        response.completeExceptionally(e);
      }
    }
    return response;
  }

  @Override
  public Line open(String member) throws IOException {
    Peer peer = peers.get(member);
    if (peer == null) {
      throw new ConnectException(member + " is down");
    }
    beforeAccept.run();
    BlockingQueue<Optional<byte[]>> responses = new LinkedBlockingQueue<>();
    return new Line() {
      @Override
      public void send(byte[] frame) throws IOException {
        if (Frame.kindOf(frame) != Frame.NOTICE) {
          responses.add(Optional.of(peer.respond(frame)));
        }
      }

      @Override
      public byte[] receive(int bytesMax, Duration timeout) throws IOException {
        try {
          return responses.take().orElseThrow(EOFException::new);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException();
        }
      }

      @Override
      public void close() {
        responses.add(Optional.empty());
      }
    };
  }

  /// Keeps the server when the log closes, as a connection does that was accepted earlier.
  @Override
  public void setServer(@Nullable Server server) {
    if (server != null) {
      this.server = server;
    }
  }
}
