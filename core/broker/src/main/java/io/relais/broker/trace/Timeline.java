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

/// Recent packets and events of the clients on a loop. It records the important packets of all
/// clients, and all packets of clients that somebody watches. These are in separate rings, so a
/// busy client does not push out the others.
///
/// Owner: the loop. Limits: the number of entries in [TraceLimits], each with up to
/// [#TEXT_CHARS_MAX] characters of text, names of up to [#NAME_CHARS_MAX], and no payload.
public final class Timeline {
  /// How a note about a refused login or message begins.
  public static final String REFUSED = "refused: ";

  static final int TEXT_CHARS_MAX = 1_000;
  static final int NAME_CHARS_MAX = 256;

  /// The newest entries. It grows until it is full.
  private static final class Ring {
    private final ArrayList<TimelineEntry> entries = new ArrayList<>(0);
    private final int most;
    private int next;

    Ring(int capacity) {
      this.most = capacity;
    }

    void add(TimelineEntry entry) {
      if (entries.size() < most) {
        entries.add(entry);
        return;
      }
      entries.set(next, entry);
      next = (next + 1) % most;
    }
  }

  private final int loop;
  private final boolean on;
  private final Ring control;
  private final Ring watched;
  private long lastMicros;

  /// @param entriesMax the size of each ring; 0: nothing is recorded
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

  /// The time of the next entry.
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

  /// Whether this packet type is recorded for all clients.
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
            PacketText.told(packet, version, TEXT_CHARS_MAX),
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

  /// Records a refused message. There can be many, so they stay out of the ring of important
  /// packets.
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

  /// Records a packet of a client that somebody watches.
  void watched(TimelineEntry entry) {
    if (on) {
      watched.add(entry.shortened());
    }
  }

  /// In no particular order.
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
