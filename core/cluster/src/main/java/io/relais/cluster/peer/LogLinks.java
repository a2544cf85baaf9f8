package io.relais.cluster.peer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The connections over which the nodes replicate their log. The log implementation defines the
/// meaning of the frames.
///
/// Owner: any thread.
public interface LogLinks {
  /// One connection to another node.
  ///
  /// Owner: one thread receives. Any thread may send or close. Limits: the connection is closed if
  /// the other node accepts no data for ten seconds.
  interface Line extends AutoCloseable {
    void send(byte[] frame) throws IOException;

    /// Sends a large frame, if possible without a copy in memory.
    default void send(int length, Content content) throws IOException {
      var frame = new ByteArrayOutputStream(length);
      content.writeTo(frame);
      send(frame.toByteArray());
    }

    /// @param timeout how long to wait for the frame, or zero for no limit
    byte[] receive(int bytesMax, Duration timeout) throws IOException;

    /// Closes the connection. Never blocks.
    @Override
    void close();
  }

  /// The bytes of a frame.
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /// Serves an incoming connection until it closes.
  interface Server {
    void serve(Line line) throws IOException;
  }

  Line open(String member) throws IOException;

  /// @param server the handler for incoming connections, or null to refuse them
  void setServer(@Nullable Server server);
}
