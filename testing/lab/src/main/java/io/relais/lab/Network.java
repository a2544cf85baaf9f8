package io.relais.lab;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/// The network switch between the machines of the lab. Each machine is a network namespace with one
/// [Tun], and its number is the last byte of its IP address. Every packet passes through this
/// class, so it can be dropped or delayed in either direction. Both sides use the real TCP stack.
///
/// Owner: any thread. Each machine has a thread that forwards its packets.
final class Network {
  /// The number of the machine that runs the lab itself and its clients.
  static final int CLIENTS = 100;

  private static final int IPV4 = 4;
  private static final int LAST_BYTE_OF_DESTINATION = 19;

  /// The maximum queueing delay of a rate-limited link. Packets that would wait longer are dropped.
  private static final long QUEUE_MICROS_MAX = 100_000;

  /// A rule that drops, delays or rate-limits some packets.
  ///
  /// Owner: its creator, until the rule is added to the network. After that, its monitor guards it.
  static final class Damage {
    private final BiPredicate<Integer, Integer> affects;
    // For each pair of sender and receiver, the time until which the rate-limited link is busy with
    // earlier packets.
    private final Map<List<Integer>, Long> busyUntilMicros = new HashMap<>();
    private int lossPercent;
    private int delayMillis;
    private int megabits; // 0 means unlimited
    private int port; // 0 means any port
    private volatile boolean hasHit;

    /// @param affects selects the affected packets by the machine numbers of the sender and the
    ///   receiver
    Damage(BiPredicate<Integer, Integer> affects) {
      this.affects = affects;
    }

    static Damage cut(BiPredicate<Integer, Integer> affects) {
      return new Damage(affects).losing(100);
    }

    Damage losing(int percent) {
      lossPercent = percent;
      return this;
    }

    /// Delays each packet by 80 to 120 % of `millis`, so packets are also reordered.
    Damage delaying(int millis) {
      delayMillis = millis;
      return this;
    }

    /// Limits the bandwidth separately for each link and direction.
    Damage limiting(int megabitsPerSecond) {
      megabits = megabitsPerSecond;
      return this;
    }

    Damage onlyTo(int tcpPort) {
      port = tcpPort;
      return this;
    }

    /// Whether this rule has dropped or delayed a packet.
    boolean hasHit() {
      return hasHit;
    }

    /// @return the packet's delay in microseconds, or -1 to drop the packet
    private long micros(int from, int to, byte[] packet) {
      if (!affects.test(from, to) || port != 0 && port != destinationPort(packet)) {
        return 0;
      }
      var random = ThreadLocalRandom.current();
      long micros =
          random.nextInt(100) < lossPercent
              ? -1
              : megabits > 0
                  ? queue(from, to, packet.length)
                  : delayMillis * random.nextLong(800, 1_200);
      if (micros != 0) {
        hasHit = true;
      }
      return micros;
    }

    private synchronized long queue(int from, int to, int bytes) {
      long now = System.nanoTime() / 1_000;
      long free = Math.max(now, busyUntilMicros.getOrDefault(List.of(from, to), now));
      if (free - now > QUEUE_MICROS_MAX) {
        return -1;
      }
      long sent = free + (long) bytes * Byte.SIZE / megabits;
      busyUntilMicros.put(List.of(from, to), sent);
      return sent - now;
    }

    private static int destinationPort(byte[] packet) {
      return ByteBuffer.wrap(packet).getChar((packet[0] & 0xF) * Integer.BYTES + Short.BYTES);
    }
  }

  private final Map<Integer, Tun> ports = new ConcurrentHashMap<>();
  private final List<Damage> damages = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService delayed =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  Network() throws IOException {
    if (ProcessHandle.current().pid() != 1) {
      throw new IOException("The lab changes the network. Start it with `./relais test --chaos`");
    }
    plug(CLIENTS, 1);
  }

  static String address(int machine) {
    return "10.77.0." + machine;
  }

  /// Starts to drop, delay or rate-limit packets as `damage` specifies.
  ///
  /// @return an action that ends this network fault
  Runnable add(Damage damage) {
    damages.add(damage);
    return () -> damages.remove(damage);
  }

  /// Powers a machine on. The machine has no record of its earlier connections.
  Machine boot(int number) throws IOException {
    Process holder =
        new ProcessBuilder("setsid", "unshare", "--net", "sh", "-c", "echo && exec cat").start();
    if (holder.getInputStream().read() < 0) {
      throw new IOException("No network namespace: " + holder.errorReader().readAllAsString());
    }
    plug(number, holder.pid());
    return new Machine(number, holder);
  }

  /// Connects a machine to the switch with a new network device.
  ///
  /// @param process the ID of a process whose network namespace gets the device
  private void plug(int machine, long process) throws IOException {
    String device = "lab" + machine;
    var port = new Tun(device);
    Commands.run("ip", "link", "set", device, "netns", Long.toString(process));
    ip(process, "link set lo up");
    ip(process, "address add " + address(machine) + "/24 dev " + device);
    ip(process, "link set " + device + " up");
    ports.put(machine, port);
    Thread.ofPlatform().daemon().name(device).start(() -> forward(machine, port));
  }

  private static void ip(long process, String arguments) {
    Commands.run(inside(process, List.of(("ip " + arguments).split(" "))).toArray(String[]::new));
  }

  private static List<String> inside(long process, List<String> command) {
    List<String> all = new ArrayList<>(List.of("nsenter", "--net=/proc/" + process + "/ns/net"));
    all.addAll(command);
    return all;
  }

  private void forward(int from, Tun port) {
    for (byte[] packet = port.read(); packet != null; packet = port.read()) {
      if (packet[0] >> 4 == IPV4 && ports.get(from) == port) {
        send(from, packet[LAST_BYTE_OF_DESTINATION] & 0xFF, packet);
      }
    }
  }

  private void send(int from, int to, byte[] packet) {
    long delayMicros = 0;
    for (Damage damage : damages) {
      long micros = damage.micros(from, to, packet);
      if (micros < 0) {
        return;
      }
      delayMicros += micros;
    }
    if (delayMicros == 0) {
      deliver(to, packet);
    } else {
      delayed.schedule(() -> deliver(to, packet), delayMicros, TimeUnit.MICROSECONDS);
    }
  }

  private void deliver(int to, byte[] packet) {
    Tun port = ports.get(to);
    if (port != null) {
      port.write(packet);
    }
  }

  /// A machine that is powered on.
  final class Machine {
    private final int number;
    private final Process holder; // keeps the namespace alive while no node runs in it

    private Machine(int number, Process holder) {
      this.number = number;
      this.holder = holder;
    }

    /// Wraps a command so that it runs on this machine.
    List<String> command(List<String> command) {
      return inside(holder.pid(), command);
    }

    /// Stops all packets from and to this machine, so its peers are not notified when its
    /// connections end.
    void unplug() {
      ports.remove(number);
    }

    void discard() {
      ip(holder.pid(), "link delete lab" + number);
      holder.destroyForcibly();
    }
  }
}
