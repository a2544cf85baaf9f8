package io.relais.cluster.peer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The connections over which the nodes keep their log. The log decides what the frames mean.
///
/// Owner: any thread.
public interface LogLinks {
  /// Owner: one thread receives. Any thread may send or close. Limits: it is closed if the other
  /// node takes nothing for ten seconds.
  interface Line extends AutoCloseable {
    void send(byte[] frame) throws IOException;

    /// Sends a large frame, if possible without a copy in memory.
    default void send(int length, Content content) throws IOException {
      var frame = new ByteArrayOutputStream(length);
      content.writeTo(frame);
      send(frame.toByteArray());
    }

    /// @param timeout zero: none
    byte[] receive(int bytesMax, Duration timeout) throws IOException;

    /// Never waits.
    @Override
    void close();
  }

  /// The bytes of a frame.
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /// Answers on a connection until it ends.
  interface Server {
    void serve(Line line) throws IOException;
  }

  Line open(String member) throws IOException;

  /// @param server null: connections are refused
  void serveBy(@Nullable Server server);

  /// The members that run a version without these connections.
  Set<String> older();
}
