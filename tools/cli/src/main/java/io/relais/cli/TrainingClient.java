package io.relais.cli;

import io.relais.protocol.PacketType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/// An MQTT connection for [Training], the run that creates the JVM's startup cache. It works on raw
/// bytes, because the client library of `relais pub` would make that cache much larger.
///
/// Owner: one thread. Limits: [#INPUT_BYTES] bytes per packet, and 127 bytes per topic.
final class TrainingClient implements AutoCloseable {
  private static final int INPUT_BYTES = 4_096;

  private final Socket socket;
  private final byte[] input = new byte[INPUT_BYTES];
  private int packet; // the offset of the last packet that was read
  private int next;
  private int end;

  TrainingClient(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
  }

  void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /// Reads one packet and checks its type. Its Remaining Length must have one or two bytes.
  void expect(PacketType expected) throws IOException {
    packet = next;
    while (end - packet < 3 || end - packet < packetBytes()) {
      System.arraycopy(input, packet, input, 0, end - packet);
      end -= packet;
      packet = 0;
      int more = socket.getInputStream().read(input, end, input.length - end);
      if (more <= 0) {
        throw new IOException("the node did not send the expected " + expected);
      }
      end += more;
    }
    if ((input[packet] >> 4 & 15) != expected.number()) {
      throw new IOException("the node sent another packet than the expected " + expected);
    }
    next = packet + packetBytes();
  }

  private int packetBytes() {
    byte first = input[packet + 1];
    return first < 0 ? 3 + (first & 0x7F) + (input[packet + 2] << 7) : 2 + first;
  }

  /// Reads a PUBLISH, and acknowledges it if its QoS is 1.
  void receive(int qos) throws IOException {
    expect(PacketType.PUBLISH);
    if (qos > 0) {
      int body = packet + (input[packet + 1] < 0 ? 3 : 2);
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
