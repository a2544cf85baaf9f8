package io.relais.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// Copies messages from a broker to InfluxDB, as a stand-in for a collector such as Telegraf. It
/// parses only the formats that [Sensors] sends, and it acknowledges messages before writing them,
/// so a real collector has more work to do.
///
/// Owner: its own process. One thread reads and one writes. Limits: at most 100,000 lines are
/// queued.
final class Forwarder {
  private static final int BATCH_LINES = 5000;

  private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(100_000);
  private long lastNanos;

  private Forwarder() {}

  /// @param args the broker's port, InfluxDB's port, and the maximum time in milliseconds to wait
  ///   for a batch to fill
  public static void main(String[] args) throws IOException, InterruptedException {
    var forwarder = new Forwarder();
    Thread.ofPlatform()
        .daemon()
        .start(() -> forwarder.write(Integer.parseInt(args[1]), Integer.parseInt(args[2])));
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]))) {
      socket.setTcpNoDelay(true);
      forwarder.read(socket);
    }
  }

  private void read(Socket socket) throws IOException, InterruptedException {
    var out = new ByteArrayOutputStream();
    var in =
        new DataInputStream(
            new BufferedInputStream(
                new FilterInputStream(socket.getInputStream()) {
                  // Flush the buffered outgoing packets before blocking on input.
                  @Override
                  public int read(byte[] bytes, int offset, int length) throws IOException {
                    out.writeTo(socket.getOutputStream());
                    out.reset();
                    return super.read(bytes, offset, length);
                  }
                },
                1 << 16));
    Crowd.connect(out, "forwarder", null, null, false);
    out.writeBytes(new byte[] {(byte) 0x82, 7, 0, 1, 0, 0, 1, '#', 1}); // SUBSCRIBE with QoS 1
    Crowd.expectResponse(in, 0x20, 1, "forwarder");
    Crowd.expectResponse(in, 0x90, 3, "forwarder");
    System.out.println("ready");
    for (int first = in.read(); first >> 4 == 3; first = in.read()) {
      byte[] body = in.readNBytes(length(in));
      int at = 2 + body[1]; // topics are short, so the high byte of the length is 0
      String topic = new String(body, 2, body[1], UTF_8);
      if ((first & 6) != 0) {
        out.writeBytes(new byte[] {0x40, 2, body[at], body[at + 1]});
        at += 2;
      }
      at++; // no properties
      convert(topic, new String(body, at, body.length - at, UTF_8));
    }
  }

  private static int length(DataInputStream in) throws IOException {
    int part = in.readUnsignedByte();
    return part < 128 ? part : part - 128 + 128 * length(in);
  }

  private void convert(String topic, String payload) throws InterruptedException {
    String[] levels = topic.split("/", -1);
    String series = levels[0] + ",machine=" + levels[2] + ",site=" + levels[1];
    if (payload.contains("\n")) {
      for (String line : payload.lines().toList()) {
        lines.put(series + line.substring(line.indexOf(' ')));
      }
      return;
    }
    String fields =
        payload.startsWith("{")
            ? payload.substring(1, payload.length() - 1).replace("\"", "").replace(':', '=')
            : "value=" + payload;
    lastNanos = Math.max(lastNanos + 1, System.currentTimeMillis() * 1_000_000);
    lines.put(series + " " + fields + " " + lastNanos);
  }

  private void write(int port, int batchMillis) {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      while (true) {
        for (int waited = 0; waited < batchMillis && lines.size() < BATCH_LINES; waited += 10) {
          Thread.sleep(10);
        }
        List<String> batch = new ArrayList<>();
        if (lines.drainTo(batch, BATCH_LINES) > 0) {
          post(http, port, "/write?db=plant", String.join("\n", batch));
        }
      }
    } catch (IOException | InterruptedException e) {
      System.err.println("The forwarder stopped writing: " + e);
    }
  }

  static String post(HttpClient http, int port, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofMinutes(1))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException("InfluxDB answered " + response.statusCode() + ": " + response.body());
    }
    return response.body();
  }
}
