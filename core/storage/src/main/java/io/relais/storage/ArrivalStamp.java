package io.relais.storage;

import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Properties.UserProperty;
import io.relais.protocol.Property;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The user property `relais-time`, which says when a message first reached a broker.
public final class ArrivalStamp {
  public static final String PROPERTY = "relais-time";

  private ArrivalStamp() {}

  /// Returns the message's first stamp as it is written, or null if there is none.
  public static @Nullable String of(Message message) {
    for (UserProperty property : propertiesOf(message).userProperties()) {
      if (property.name().equals(PROPERTY)) {
        return property.value();
      }
    }
    return null;
  }

  /// Replaces all stamps of a message.
  ///
  /// @param time the new stamp, or null for none
  public static Message replaced(Message message, @Nullable String time) {
    List<Properties.Entry> entries = new ArrayList<>(propertiesOf(message).entries());
    entries.removeIf(
        entry -> entry.value() instanceof UserProperty user && user.name().equals(PROPERTY));
    if (time != null) {
      var stamp = new UserProperty(PROPERTY, time);
      entries.add(new Properties.Entry(Property.USER_PROPERTY, stamp));
    }
    return message.withProperties(PacketEncoder.properties(Properties.of(entries)));
  }

  private static Properties propertiesOf(Message message) {
    byte[] encoded = message.properties();
    return encoded.length == 0 ? Properties.NONE : PacketDecoder.trustedProperties(encoded);
  }
}
