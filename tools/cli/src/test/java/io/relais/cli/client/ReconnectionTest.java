package io.relais.cli.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// A hand-written server closes the client's first connection. On the second connection, it sends
/// one message, after which the client exits.
class ReconnectionTest {
  private static final int CONNECT_FLAGS = 9;
  private static final int CLEAN_START = 0x02;

  @Test
  void an_mqtt_3_1_1_client_reconnects_with_its_password_and_will() throws Exception {
    List<byte[]> connects = connects(false);

    assertThat(text(connects.getFirst())).contains("alice", "secret", "gone");
    assertThat(text(connects.getLast())).isEqualTo(text(connects.getFirst()));
  }

  @Test
  void an_mqtt_5_client_resumes_its_session_with_the_same_connect_fields() throws Exception {
    List<byte[]> connects =
        connects(true, "-V", "5", "-x", "60", "-D", "connect", "user-property", "line", "seven");

    byte[] first = connects.getFirst();
    assertThat(text(first)).contains("alice", "secret", "gone", "seven");
    assertThat(first[CONNECT_FLAGS] & CLEAN_START).isNotZero();
    first[CONNECT_FLAGS] &= ~CLEAN_START;
    assertThat(text(connects.getLast())).isEqualTo(text(first));
  }

  private static String text(byte[] packet) {
    return new String(packet, ISO_8859_1);
  }

  /// @return the two CONNECT packets that `relais sub` sent
  private static List<byte[]> connects(boolean v5, String... options) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
      CompletableFuture<List<byte[]>> connects =
          CompletableFuture.supplyAsync(() -> serve(server, v5));
      List<String> arguments = new ArrayList<>(List.of(options));
      arguments.addAll(List.of("-h", "127.0.0.1", "-p", "" + server.getLocalPort(), "--quiet"));
      arguments.addAll(List.of("-i", "press", "-u", "alice", "-P", "secret"));
      arguments.addAll(List.of("--will-topic", "w", "--will-payload", "gone"));
      arguments.addAll(List.of("-t", "a", "-C", "1", "-W", "30"));

      int code = new CommandLine(new SubCommand()).execute(arguments.toArray(String[]::new));

      assertThat(code).isZero();
      return connects.join();
    }
  }

  private static List<byte[]> serve(ServerSocket server, boolean v5) {
    List<byte[]> connects = new ArrayList<>();
    try {
      for (int i = 0; i < 2; i++) {
        try (Socket socket = server.accept()) {
          DataInputStream in = new DataInputStream(socket.getInputStream());
          connects.add(packet(in));
          send(socket, v5 ? new int[] {0x20, 3, 0, 0, 0} : new int[] {0x20, 2, 0, 0});
          byte[] subscribe = packet(in);
          int high = subscribe[2];
          int low = subscribe[3];
          send(
              socket,
              v5 ? new int[] {0x90, 4, high, low, 0, 0} : new int[] {0x90, 3, high, low, 0});
          if (i == 1) {
            send(socket, v5 ? new int[] {0x30, 4, 0, 1, 'a', 0} : new int[] {0x30, 3, 0, 1, 'a'});
            packet(in); // DISCONNECT
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return connects;
  }

  /// Reads one packet, which must be shorter than 128 bytes.
  private static byte[] packet(DataInputStream in) throws IOException {
    byte type = in.readByte();
    byte length = in.readByte();
    byte[] packet = new byte[2 + length];
    packet[0] = type;
    packet[1] = length;
    in.readFully(packet, 2, length);
    return packet;
  }

  private static void send(Socket socket, int... bytes) throws IOException {
    byte[] packet = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      packet[i] = (byte) bytes[i];
    }
    socket.getOutputStream().write(packet);
  }
}
