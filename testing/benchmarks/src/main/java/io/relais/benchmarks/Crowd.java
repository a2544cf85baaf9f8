package io.relais.benchmarks;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A large set of connected or offline MQTT 5 clients, used to measure the cost of admin API
/// requests on a broker with many clients. Each client has a persistent session with one
/// subscription.
///
/// Owner: any thread. Limits: at most [#AT_ONCE] clients are connecting at a time; a client waits
/// 30 s for a response.
final class Crowd implements AutoCloseable {
  private static final int AT_ONCE = 64;
  // Clients connect from this many loopback addresses, because each address has only 28,000 source
  // ports.
  private static final int ADDRESSES = 8;
  private static final int TIMEOUT_MILLIS = 30_000;

  private final List<RunningBroker> nodes;
  private final List<Socket> connected = new ArrayList<>();

  /// @param nodes the nodes to which the clients connect, in round-robin order
  Crowd(RunningBroker... nodes) {
    this.nodes = List.of(nodes);
  }

  static String clientId(int number) {
    return "device-%06d".formatted(number);
  }

  /// Creates `count` offline sessions. Each client, numbered from 0, connects, subscribes and
  /// disconnects.
  void store(int count) throws IOException, InterruptedException {
    each(count, number -> join(number).close());
  }

  /// Connects `count` clients, numbered from 0, which stay connected.
  void connect(int count) throws IOException, InterruptedException {
    each(
        count,
        number -> {
          Socket socket = join(number);
          synchronized (connected) {
            connected.add(socket);
          }
        });
  }

  private interface Step {
    void run(int number) throws IOException;
  }

  private static void each(int count, Step step) throws IOException, InterruptedException {
    var next = new AtomicInteger();
    Callable<Void> worker =
        () -> {
          for (int number; (number = next.getAndIncrement()) < count; ) {
            step.run(number);
          }
          return null;
        };
    try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Void>> all =
          workers.invokeAll(IntStream.range(0, AT_ONCE).mapToObj(index -> worker).toList());
      for (Future<Void> future : all) {
        future.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("a client of the crowd: " + e.getCause(), e);
    }
  }

  private Socket join(int number) throws IOException {
    Socket socket = open(nodes.get(number % nodes.size()), number);
    try {
      var out = new ByteArrayOutputStream();
      connect(out, clientId(number), null, null, true);
      out.writeBytes(new byte[] {(byte) 0x82, 0, 0, 1, 0}); // SUBSCRIBE, packet id 1
      writeString(out, "plant/" + number % 100 + "/" + clientId(number) + "/set");
      out.write(1); // QoS
      byte[] packets = out.toByteArray();
      int subscribe = 2 + packets[1];
      packets[subscribe + 1] = (byte) (packets.length - subscribe - 2);
      socket.getOutputStream().write(packets);
      var in = new DataInputStream(socket.getInputStream());
      expectResponse(in, 0x20, 1, clientId(number));
      expectResponse(in, 0x90, 3, clientId(number));
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /// Connects once with a username and a password, and then disconnects.
  static void signIn(RunningBroker broker, int number, String username, String password)
      throws IOException {
    try (Socket socket = open(broker, number)) {
      var out = new ByteArrayOutputStream();
      connect(out, "visitor-" + number, username, password, false);
      socket.getOutputStream().write(out.toByteArray());
      expectResponse(new DataInputStream(socket.getInputStream()), 0x20, 1, username);
    }
  }

  static Socket open(RunningBroker broker, int number) throws IOException {
    var socket = new Socket();
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    socket.bind(new InetSocketAddress("127.0.0." + (1 + number % ADDRESSES), 0));
    socket.connect(new InetSocketAddress(broker.host(), broker.port()), TIMEOUT_MILLIS);
    return socket;
  }

  static void connect(
      ByteArrayOutputStream out,
      String clientId,
      @Nullable String username,
      @Nullable String password,
      boolean persistent) {
    var body = new ByteArrayOutputStream();
    writeString(body, "MQTT");
    body.write(5);
    body.write((username == null ? 0 : 0xC0) | (persistent ? 0 : 2));
    body.writeBytes(new byte[] {0, 0}); // keep alive
    body.writeBytes(
        // properties: session expiry
        persistent ? new byte[] {5, 0x11, 0x7F, -1, -1, -1} : new byte[] {0});
    writeString(body, clientId);
    if (username != null && password != null) {
      writeString(body, username);
      writeString(body, password);
    }
    out.write(0x10);
    out.write(body.size()); // the remaining length is below 128, so it fits in one byte
    out.writeBytes(body.toByteArray());
  }

  static void writeString(ByteArrayOutputStream out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.write(bytes.length >> 8);
    out.write(bytes.length);
    out.writeBytes(bytes);
  }

  /// Reads a response packet, and throws unless it has the given type and reports success.
  ///
  /// @param reasonAt the offset of the reason code from the end of the fixed header
  static void expectResponse(DataInputStream in, int type, int reasonAt, String clientName)
      throws IOException {
    int first = in.read();
    if (first < 0) {
      throw new EOFException(clientName + " was let go without an answer");
    }
    // one byte, because both CONNACK and SUBACK are below 128 bytes
    int length = in.readUnsignedByte();
    byte[] body = in.readNBytes(length);
    int reason = body.length > reasonAt ? body[reasonAt] & 0xFF : -1;
    if (first != type || reason < 0 || reason >= 0x80) {
      throw new IOException(
          "%s was refused: type 0x%02x, %d bytes, reason %d"
              .formatted(clientName, first, length, reason));
    }
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : connected) {
      socket.close();
    }
  }
}
