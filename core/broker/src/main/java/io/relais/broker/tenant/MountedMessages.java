package io.relais.broker.tenant;

import io.relais.protocol.Mount;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.Topics;
import io.relais.storage.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Adds and removes a tenant's mount point (topic prefix) in the topics and Response Topics of
/// messages.
public final class MountedMessages {
  private MountedMessages() {}

  /// Returns the message as the tenant's clients receive it, without the tenant's topic prefix.
  public static Message unmounted(Message message, Mount mount) {
    return with(message, mount.unmounted(message.topic()), mount::unmounted);
  }

  /// Adds the tenant's topic prefix to the Response Topic, so that a response from a client outside
  /// the tenant reaches the tenant.
  public static Message withMountedResponse(Message message, Mount mount) {
    return with(message, message.topic(), mount::mounted);
  }

  private static Message with(Message message, String topic, UnaryOperator<String> response) {
    byte[] properties = message.properties();
    return new Message(
        topic,
        Message.topicBytes(topic),
        message.payload(),
        properties.length == 0
            ? properties
            : PacketEncoder.properties(
                withResponse(PacketDecoder.trustedProperties(properties), response)),
        message.qos(),
        message.retain(),
        message.expiresAtMillis(),
        message.publisher());
  }

  /// Applies `change` to the Response Topic. If the result is too long, the property is omitted,
  /// because nobody could subscribe to that topic.
  public static Properties withResponse(Properties properties, UnaryOperator<String> change) {
    List<Properties.Entry> all = new ArrayList<>();
    for (Properties.Entry entry : properties.entries()) {
      if (entry.property() != Property.RESPONSE_TOPIC) {
        all.add(entry);
        continue;
      }
      String topic = change.apply((String) entry.value());
      if (Topics.problemWithName(topic) == null) {
        all.add(new Properties.Entry(Property.RESPONSE_TOPIC, topic));
      }
    }
    return Properties.of(all);
  }
}
