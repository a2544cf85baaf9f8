package io.relais.broker;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.relais.cluster.Store;
import io.relais.protocol.Properties;
import io.relais.protocol.PublishView;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How safe a message is before the broker acknowledges it. Each level includes the ones before.
public enum AckLevel {
  /// The message is in memory. If it must be stored, it was sent to the store.
  RECEIVED,
  /// The message is synced to the disk of this node.
  PERSISTED,
  /// The message is synced to disk on a majority of the cluster.
  REPLICATED;

  /// The user property with which a client asks for a level, and gets the answer.
  static final String PROPERTY = "relais-ack";

  private static final byte[] PROPERTY_BYTES = PROPERTY.getBytes(US_ASCII);
  private static final AckLevel[] ALL = values();

  private static final byte[][] LABELS =
      Arrays.stream(ALL).map(level -> level.label().getBytes(US_ASCII)).toArray(byte[][]::new);
  private static final List<Properties> ANSWERS =
      Arrays.stream(ALL)
          .map(level -> Properties.builder().addUser(PROPERTY, level.label()).build())
          .toList();

  /// The level of a message after the store has answered.
  public static AckLevel of(Store store) {
    if (store.isShared()) {
      return store.isReplicated() ? REPLICATED : RECEIVED;
    }
    return store.isDurable() ? PERSISTED : RECEIVED;
  }

  /// The level that a PUBLISH asks for. Null if it does not ask. [#RECEIVED] if the client only
  /// wants to know the level (`?`, or an unknown value). If there are several, the highest one
  /// counts.
  public static @Nullable AckLevel asked(PublishView view) {
    if (!view.hasUserProperty()) {
      return null;
    }
    AckLevel requested = null;
    int start = view.userProperty(PROPERTY_BYTES, view.propertiesStart());
    while (start >= 0) {
      int end = view.userPropertyEnd(start);
      AckLevel level = of(view.array(), start, end);
      requested = requested == null ? level : requested.or(level);
      start = view.userProperty(PROPERTY_BYTES, end);
    }
    return requested;
  }

  private static AckLevel of(byte[] array, int start, int end) {
    for (AckLevel level : ALL) {
      byte[] label = LABELS[level.ordinal()];
      if (Arrays.equals(label, 0, label.length, array, start, end)) {
        return level;
      }
    }
    return RECEIVED;
  }

  /// The higher of the two.
  public AckLevel or(AckLevel other) {
    return compareTo(other) < 0 ? other : this;
  }

  /// The properties of an acknowledgement that contains this level.
  public Properties answer() {
    return ANSWERS.get(ordinal());
  }

  /// The name for clients and the API.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
