package io.relais.benchmarks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.DoubleStream;

/// A gateway that publishes the values of 100 machines through one connection. Each value has two
/// decimals and its own baseline, drifts at random, and has noise.
///
/// Owner: one thread at a time. A separate thread reads the acknowledgements. Limits: at most 1,000
/// unacknowledged messages.
final class Sensors implements AutoCloseable {
  static final int MACHINES = 100;

  private static final int WINDOW = 1000;
  private static final List<String> FIELDS =
      List.of(
          "value",
          "temperature",
          "humidity",
          "pressure",
          "voltage",
          "current",
          "power",
          "speed",
          "flow",
          "vibration");
  private static final List<Integer> LEVELS = List.of(21, 65, 45, 1000, 230, 12, 2700, 1450, 80, 4);

  private final Socket socket;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final SplittableRandom random = new SplittableRandom(1);
  private final int[][] hundredths = new int[MACHINES][FIELDS.size()];
  private final Semaphore window = new Semaphore(WINDOW);
  private final AtomicLongArray dueNanos = new AtomicLongArray(WINDOW);
  private volatile DoubleStream.Builder ackMillis = DoubleStream.builder();
  private volatile String failure = "no answer";
  private final AtomicLong received = new AtomicLong();
  private int slot;
  private long sent;

  Sensors(RunningBroker broker, String clientId) throws IOException {
    for (int[] machine : hundredths) {
      Arrays.setAll(machine, field -> LEVELS.get(field) * random.nextInt(90, 111));
    }
    socket = Crowd.open(broker, 0);
    Crowd.connect(out, clientId, null, null, false);
    flush();
    var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    Crowd.expectResponse(in, 0x20, 1, clientId);
    socket.setSoTimeout(0);
    Thread.ofPlatform().daemon().name("acks of " + clientId).start(() -> readAcks(in));
  }

  private void readAcks(DataInputStream in) {
    try {
      int next = 0;
      while (true) {
        int type = in.readUnsignedByte();
        int length = in.readUnsignedByte();
        byte[] body =
            in.readNBytes(length < 128 ? length : length - 128 + 128 * in.readUnsignedByte());
        if (type == 0x30) {
          received.incrementAndGet();
          continue;
        }
        if ((type != 0x40 && type != 0x90) || (body.length > 2 && body[2] < 0)) {
          throw new IOException(
              "the broker sent %02x %s".formatted(type, HexFormat.of().formatHex(body)));
        }
        ackMillis.add((System.nanoTime() - dueNanos.get(next)) / 1e6);
        next = (next + 1) % WINDOW;
        window.release();
      }
    } catch (IOException e) {
      failure = e.toString();
    }
  }

  /// Subscribes to a short filter, and counts the received messages, which may have up to 16 KiB
  /// each. Use this only on a connection that does not publish.
  void subscribe(String filter) throws IOException, InterruptedException {
    window.acquire();
    byte[] text = filter.getBytes(UTF_8);
    out.writeBytes(
        new byte[] {(byte) 0x82, (byte) (text.length + 6), 0, 1, 0, 0, (byte) text.length});
    out.writeBytes(text);
    out.write(0);
    flush();
    awaitAcks();
  }

  long received() {
    return received.get();
  }

  /// Publishes at a fixed rate, with one socket write per millisecond. If the broker is too slow,
  /// fewer messages are sent.
  ///
  /// @param fields the number of values per message. One value is sent as a plain number, and
  ///   several as JSON
  /// @return for each message, the milliseconds from its scheduled time until its acknowledgement
  double[] run(int perSecond, int fields, int qos, double seconds)
      throws IOException, InterruptedException {
    ackMillis = DoubleStream.builder();
    long startNanos = System.nanoTime();
    for (long due = startNanos; System.nanoTime() - startNanos < seconds * 1e9; due += 1_000_000) {
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      for (int i = 0; i < perSecond / 1000; i++) {
        int machine = (int) (sent % MACHINES);
        publish(topic(machine), payload(machine, fields), qos, due);
      }
      flush();
    }
    awaitAcks();
    return ackMillis.build().toArray();
  }

  /// Publishes past sensor values in InfluxDB line protocol, 40 per message, cycling through the
  /// simulated machines.
  void fill(int machines, long fromMillis, long stepMillis, int steps)
      throws IOException, InterruptedException {
    for (int first = 0; first < steps; first += 40) {
      for (int machine = 0; machine < machines; machine++) {
        var lines = new StringBuilder();
        for (int step = first; step < Math.min(steps, first + 40); step++) {
          appendValue(lines.append("plant value="), machine, 0);
          lines.append(' ').append(fromMillis + step * stepMillis).append("000000\n");
        }
        publish(topic(machine), lines.toString(), 1, System.nanoTime());
      }
      flush();
    }
    awaitAcks();
  }

  /// Publishes for each machine in turn at QoS 0, so that each machine reports once per `period`.
  void report(int machines, int fields, Duration period, Duration duration)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    for (long due = startNanos;
        due - startNanos < duration.toNanos();
        due += period.toNanos() / machines) {
      int machine = (int) (sent % machines);
      publish(topic(machine), payload(machine, fields), 0, due);
      flush();
      Thread.sleep(Duration.ofNanos(due + period.toNanos() / machines - System.nanoTime()));
    }
  }

  /// Publishes a number for the machine named `probe`, so that the caller can measure how long the
  /// number takes to appear in queries.
  void probe(int number) throws IOException, InterruptedException {
    publish("plant/s0/probe", Integer.toString(number), 1, System.nanoTime());
    flush();
  }

  /// Publishes at QoS 1. The message may stay buffered until [#awaitAcks] is called.
  ///
  /// @param payload the payload, which is encoded as one byte per character
  void publish(String topic, String payload) throws IOException, InterruptedException {
    publish(topic, payload, 1, System.nanoTime());
  }

  private static String topic(int machine) {
    return "plant/s" + machine % 5 + "/m" + machine;
  }

  private String payload(int machine, int fields) {
    var text = new StringBuilder(200);
    if (fields == 1) {
      appendValue(text, machine, 0);
      return text.toString();
    }
    for (int field = 0; field < fields; field++) {
      text.append(field == 0 ? "{\"" : ",\"").append(FIELDS.get(field)).append("\":");
      appendValue(text, machine, field);
    }
    return text.append('}').toString();
  }

  private void appendValue(StringBuilder text, int machine, int field) {
    hundredths[machine][field] += random.nextInt(-2, 3);
    int value = Math.abs(hundredths[machine][field] + random.nextInt(-10, 11));
    text.append(value / 100).append('.').append(value / 10 % 10).append(value % 10);
  }

  private void publish(String topic, String payload, int qos, long due)
      throws IOException, InterruptedException {
    if (qos == 1 && !window.tryAcquire()) {
      acquire(1);
    }
    out.write(0x30 | qos << 1);
    for (int rest = 3 + topic.length() + 2 * qos + payload.length(); rest > 0; rest >>= 7) {
      out.write(rest > 127 ? rest | 128 : rest);
    }
    Crowd.writeString(out, topic);
    if (qos == 1) {
      dueNanos.set(slot, due);
      out.write((slot + 1) >> 8);
      out.write(slot + 1);
      slot = (slot + 1) % WINDOW;
    }
    out.write(0); // no properties
    out.writeBytes(payload.getBytes(ISO_8859_1));
    sent++;
  }

  void awaitAcks() throws IOException, InterruptedException {
    acquire(WINDOW);
    window.release(WINDOW);
  }

  private void acquire(int slots) throws IOException, InterruptedException {
    flush();
    if (!window.tryAcquire(slots, 30, TimeUnit.SECONDS)) {
      throw new IOException("a message was not acknowledged within 30 s: " + failure);
    }
  }

  private void flush() throws IOException {
    out.writeTo(socket.getOutputStream());
    out.reset();
  }

  long sent() {
    return sent;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
