package io.relais.node.extension;

import io.relais.broker.access.Client;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.spi.Broker;
import io.relais.spi.Message.UserProperty;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A client of the broker, as a plugin sees it.
final class PluginClient implements io.relais.spi.Client {
  private static final int PROPERTIES_MAX = 64;
  private static final int CHARACTERS_MAX = 8_192;

  /// The data that is kept with a connection for plugins: parts of its CONNECT packet, and the
  /// attributes that plugins set. It is compared by identity.
  static final class Attachment {
    private final Connect connect;
    private final int characters;
    private final Map<String, Object> attributes = new ConcurrentHashMap<>();

    private Attachment(Connect connect, int characters) {
      this.connect = connect;
      this.characters = characters;
    }

    static Attachment of(Packet.Connect packet) {
      Properties properties = packet.properties();
      List<UserProperty> userProperties = new ArrayList<>();
      int characters = 0;
      for (var property : properties.userProperties()) {
        int with = characters + property.name().length() + property.value().length();
        if (with <= CHARACTERS_MAX && userProperties.size() < PROPERTIES_MAX) {
          userProperties.add(new UserProperty(property.name(), property.value()));
          characters = with;
        }
      }
      return new Attachment(
          new Connect(
              packet.cleanStart(),
              Duration.ofSeconds(packet.keepAliveSeconds()),
              Duration.ofSeconds(properties.longValue(Property.SESSION_EXPIRY_INTERVAL, 0)),
              properties.intValue(Property.RECEIVE_MAXIMUM, Connect.PLAIN.receiveMaximum()),
              properties.longValue(Property.MAXIMUM_PACKET_SIZE, Connect.PLAIN.maximumPacketSize()),
              List.copyOf(userProperties)),
          characters);
    }
  }

  private final Client client;
  private final Broker broker;
  private final Attachment attachment;

  PluginClient(Client client, Broker broker) {
    this.client = client;
    this.broker = broker;
    attachment =
        client.attachment() instanceof Attachment existing
            ? existing
            : new Attachment(Connect.PLAIN, 0);
  }

  /// Returns the total length of the strings that the client chose: its ID, username and user
  /// properties.
  int characters() {
    return attachment.characters + clientId().length() + String.valueOf(username()).length();
  }

  @Override
  public String clientId() {
    return client.clientId();
  }

  @Override
  public @Nullable String username() {
    return client.username();
  }

  @Override
  public SocketAddress address() {
    return client.address();
  }

  @Override
  public @Nullable X509Certificate certificate() {
    return client.certificate();
  }

  @Override
  public String listener() {
    return client.listener();
  }

  @Override
  public Set<String> groups() {
    return client.groups();
  }

  @Override
  public String protocolVersion() {
    return client.version().label();
  }

  @Override
  public Connect connect() {
    return attachment.connect;
  }

  @Override
  public Map<String, Object> attributes() {
    return attachment.attributes;
  }

  @Override
  public Broker broker() {
    return broker;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PluginClient that && attachment == that.attachment;
  }

  @Override
  public int hashCode() {
    return attachment.hashCode();
  }

  @Override
  public String toString() {
    return "Client[%s]".formatted(clientId());
  }
}
