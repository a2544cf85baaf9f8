package io.relais.broker.settings;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.relais.cluster.Store;
import io.relais.protocol.Properties;
import io.relais.protocol.PublishView;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How safely a message is stored before the broker acknowledges it. Each level includes the
/// guarantees of the lower levels.
public enum AckLevel {
  /// The message is in memory. If it must be stored, it has been submitted to the store.
  RECEIVED,
  /// The message is synced to the disk of this node.
  PERSISTED,
  /// The message is synced to disk on a majority of the cluster.
  REPLICATED;

  /// The user property with which a client requests an acknowledgement level, and in which the
  /// acknowledgement reports the level that was reached.
  static final String PROPERTY = "relais-ack";

  private static final byte[] PROPERTY_BYTES = PROPERTY.getBytes(US_ASCII);
  private static final AckLevel[] ALL = values();

  private static final byte[][] LABELS =
      Arrays.stream(ALL).map(level -> level.label().getBytes(US_ASCII)).toArray(byte[][]::new);
  private static final List<Properties> ACK_PROPERTIES =
      Arrays.stream(ALL)
          .map(level -> Properties.builder().addUser(PROPERTY, level.label()).build())
          .toList();

  /// Returns how safely a message is stored once this store has confirmed the write.
  public static AckLevel of(Store store) {
    if (store.isShared()) {
      return store.isReplicated() ? REPLICATED : RECEIVED;
    }
    return store.isDurable() ? PERSISTED : RECEIVED;
  }

  /// Returns the level that a PUBLISH requests in its `relais-ack` user property, or null if the
  /// property is absent. The value `?` only asks the broker to report the level that it reached, so
  /// it yields the lowest level, [#RECEIVED]. So does an unknown value. If the PUBLISH requests
  /// several levels, the highest applies.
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

  /// Returns the higher of the two levels.
  public AckLevel or(AckLevel other) {
    return compareTo(other) < 0 ? other : this;
  }

  /// Returns the properties of an acknowledgement that reports this level.
  public Properties answer() {
    return ACK_PROPERTIES.get(ordinal());
  }

  /// Returns the name of this level as shown to clients and in the API.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
