package io.relais.broker.trace;

import io.relais.broker.trace.TimelineEntry.Direction;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketText;
import io.relais.protocol.PacketType;
import io.relais.protocol.ProtocolVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Recent packets and events of the clients on a loop. The timeline records the important packets
/// of all clients, such as CONNECT and SUBSCRIBE, and all packets of *watched* clients, which an
/// operator is tracing. The two kinds are kept in separate ring buffers, so a busy watched client
/// does not push out the entries of other clients.
///
/// Owner: the loop. Limits: the number of entries in [TracesConfiguration]. Each entry has up to
/// [#TEXT_CHARS_MAX] characters of text, names of up to [#NAME_CHARS_MAX] characters, and no
/// payload.
public final class Timeline {
  /// The start of the text of an entry that reports a refused login or message.
  public static final String REFUSED = "refused: ";

  static final int TEXT_CHARS_MAX = 1_000;
  static final int NAME_CHARS_MAX = 256;

  /// A ring buffer of the newest entries. It grows until it reaches its capacity.
  private static final class Ring {
    private final ArrayList<TimelineEntry> entries = new ArrayList<>(0);
    private final int capacity;
    private int next;

    Ring(int capacity) {
      this.capacity = capacity;
    }

    void add(TimelineEntry entry) {
      if (entries.size() < capacity) {
        entries.add(entry);
        return;
      }
      entries.set(next, entry);
      next = (next + 1) % capacity;
    }
  }

  private final int loop;
  private final boolean on;
  private final Ring control;
  private final Ring watched;
  private long lastMicros;

  /// @param entriesMax the capacity of each ring buffer, or 0 to record nothing
  public Timeline(int loop, int entriesMax) {
    this.loop = loop;
    this.on = entriesMax > 0;
    this.control = new Ring(Math.max(1, entriesMax));
    this.watched = new Ring(Math.max(1, entriesMax));
  }

  /// Whether anything is recorded.
  public boolean isOn() {
    return on;
  }

  int loop() {
    return loop;
  }

  /// Returns the timestamp for the next entry, in microseconds since 1970. Each call returns a
  /// higher value.
  long micros() {
    Instant now = Instant.now();
    long micros = now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    lastMicros = Math.max(lastMicros + 1, micros);
    return lastMicros;
  }

  /// Shortens a client ID, user name or topic.
  public static String shortened(String name) {
    return PacketText.cut(name, NAME_CHARS_MAX);
  }

  /// Whether packets of this type are recorded for all clients, not only for clients that an
  /// operator is tracing.
  public static boolean isControl(PacketType type) {
    return switch (type) {
      case CONNECT, CONNACK, SUBSCRIBE, SUBACK, UNSUBSCRIBE, UNSUBACK, DISCONNECT, AUTH -> true;
      case PUBLISH, PUBACK, PUBREC, PUBREL, PUBCOMP, PINGREQ, PINGRESP -> false;
    };
  }

  public void packet(
      String clientId,
      @Nullable String username,
      String address,
      Direction direction,
      Packet packet,
      ProtocolVersion version,
      int bytes) {
    control.add(
        new TimelineEntry(
            micros(),
            loop,
            shortened(clientId),
            username == null ? null : shortened(username),
            address,
            direction,
            packet.type(),
            bytes,
            packetId(packet),
            null,
            PacketText.describe(packet, version, TEXT_CHARS_MAX),
            null));
  }

  static int packetId(Packet packet) {
    return switch (packet) {
      case Packet.Publish p -> p.packetId();
      case Packet.Puback p -> p.packetId();
      case Packet.Pubrec p -> p.packetId();
      case Packet.Pubrel p -> p.packetId();
      case Packet.Pubcomp p -> p.packetId();
      case Packet.Subscribe p -> p.packetId();
      case Packet.Suback p -> p.packetId();
      case Packet.Unsubscribe p -> p.packetId();
      case Packet.Unsuback p -> p.packetId();
      case Packet.Connect unused -> 0;
      case Packet.Connack unused -> 0;
      case Packet.Pingreq unused -> 0;
      case Packet.Pingresp unused -> 0;
      case Packet.Disconnect unused -> 0;
      case Packet.Auth unused -> 0;
    };
  }

  /// Records an event that is not a packet.
  public TimelineEntry note(
      String clientId, @Nullable String username, String address, String sentence) {
    TimelineEntry entry = newNote(clientId, username, address, null, sentence);
    if (on) {
      control.add(entry.shortened());
    }
    return entry;
  }

  /// Records a refused message. Refusals can be numerous, so they go into the ring buffer for
  /// traced clients, where they cannot push out important packets such as CONNECT.
  public TimelineEntry refusedMessage(
      String clientId, @Nullable String username, String address, String topic, String reason) {
    TimelineEntry entry =
        newNote(
            clientId,
            username,
            address,
            topic,
            REFUSED + "PUBLISH to '" + shortened(topic) + "': " + reason);
    watched(entry);
    return entry;
  }

  private TimelineEntry newNote(
      String clientId,
      @Nullable String username,
      String address,
      @Nullable String topic,
      String sentence) {
    String text = PacketText.cut(sentence, TEXT_CHARS_MAX);
    return new TimelineEntry(
        micros(), loop, clientId, username, address, Direction.NOTE, null, 0, 0, topic, text, null);
  }

  /// Records a packet of a client that an operator is tracing.
  void watched(TimelineEntry entry) {
    if (on) {
      watched.add(entry.shortened());
    }
  }

  /// Returns the entries that match `filter`, in no particular order.
  public List<TimelineEntry> entries(Predicate<TimelineEntry> filter) {
    List<TimelineEntry> found = new ArrayList<>();
    for (Ring ring : List.of(control, watched)) {
      for (TimelineEntry entry : ring.entries) {
        if (filter.test(entry)) {
          found.add(entry);
        }
      }
    }
    return found;
  }
}
