package io.relais.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;

/// A blocking MQTT 3.1.1 client with a clean session, for loads that the generator lacks.
final class RawClient implements AutoCloseable {
  static final int PUBLISH = 3;
  static final int PUBACK = 4;
  private static final int CONNACK = 2;
  private static final int SUBACK = 9;
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final byte[] PAYLOAD = new byte[63];

  private final Socket socket;
  private final DataInputStream in;
  private final OutputStream out;

  RawClient(Socket socket, String clientId) throws IOException {
    this.socket = socket;
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new BufferedOutputStream(socket.getOutputStream());
    send(0x10, string("MQTT"), new byte[] {4, 2, 0, 0}, string(clientId));
    await(CONNACK, 1);
  }

  static RawClient connect(int port, String clientId) throws IOException {
    return new RawClient(new Socket(InetAddress.getLoopbackAddress(), port), clientId);
  }

  /// Publishes at QoS 1. The packet is sent with the next [#await].
  void publish(String topic, int packetId, boolean retain) throws IOException {
    send(retain ? 0x33 : 0x32, string(topic), twoBytes(packetId), PAYLOAD);
  }

  /// Subscribes at QoS 0.
  void subscribe(String filter) throws IOException {
    send(0x82, twoBytes(1), string(filter), new byte[1]);
    await(SUBACK, 1);
  }

  /// Reads this many packets, which must all have the given type.
  void await(int type, int count) throws IOException {
    out.flush();
    for (int i = 0; i < count; i++) {
      int found = in.readUnsignedByte() >> 4;
      int length = 0;
      for (int shift = 0, part = 0x80; part >= 0x80; shift += 7) {
        part = in.readUnsignedByte();
        length |= (part & 0x7F) << shift;
      }
      in.skipNBytes(length);
      if (found != type) {
        throw new IOException("expected a packet of type " + type + ", but got " + found);
      }
    }
  }

  /// @param parts together shorter than 128 bytes
  private void send(int header, byte[]... parts) throws IOException {
    out.write(header);
    out.write(Arrays.stream(parts).mapToInt(part -> part.length).sum());
    for (byte[] part : parts) {
      out.write(part);
    }
  }

  private static byte[] twoBytes(int number) {
    return new byte[] {(byte) (number >> 8), (byte) number};
  }

  private static byte[] string(String text) {
    var bytes = new ByteArrayOutputStream();
    bytes.writeBytes(twoBytes(text.length()));
    bytes.writeBytes(text.getBytes(UTF_8));
    return bytes.toByteArray();
  }

  @Override
  public void close() throws IOException {
    try (socket) {
      send(0xE0);
      out.flush();
    }
  }
}
