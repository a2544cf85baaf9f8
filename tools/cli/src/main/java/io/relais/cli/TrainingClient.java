package io.relais.cli;

import io.relais.protocol.PacketType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/// An MQTT connection for [Training], the run that creates the JVM's startup cache. It works on raw
/// bytes, because the client library of `relais pub` would make that cache much larger.
///
/// Owner: one thread. Limits: [#PACKET_BYTES_MAX] bytes per packet, and 127 bytes per topic.
final class TrainingClient implements AutoCloseable {
  private static final int PACKET_BYTES_MAX = 400;

  private final Socket socket;
  private final byte[] input = new byte[PACKET_BYTES_MAX];

  TrainingClient(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
  }

  void send(byte[] packet) throws IOException {
    socket.getOutputStream().write(packet);
  }

  /// Reads one packet and checks its type. It must be the only packet in flight, and its Remaining
  /// Length must have one or two bytes.
  void expect(PacketType expected) throws IOException {
    int length = 0;
    while (length < 3 || length < packetBytes()) {
      int more = socket.getInputStream().read(input, length, input.length - length);
      if (more <= 0 || (input[0] >> 4 & 15) != expected.number()) {
        throw new IOException("the node did not send the expected " + expected);
      }
      length += more;
    }
  }

  private int packetBytes() {
    return input[1] < 0 ? 3 + (input[1] & 0x7F) + (input[2] << 7) : 2 + input[1];
  }

  /// Reads a PUBLISH, and acknowledges it if its QoS is 1.
  void receive(int qos) throws IOException {
    expect(PacketType.PUBLISH);
    if (qos > 0) {
      int body = input[1] < 0 ? 3 : 2;
      int id = body + 2 + input[body + 1]; // the packet ID follows the topic
      send(new byte[] {(byte) PacketType.PUBACK.headerByte(), 2, input[id], input[id + 1]});
    }
  }

  void expectClosed() throws IOException {
    if (socket.getInputStream().read() >= 0) {
      throw new IOException("the node did not close the connection");
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
