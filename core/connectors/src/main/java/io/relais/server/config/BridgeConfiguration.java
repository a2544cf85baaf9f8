package io.relais.server.config;

import io.relais.connectors.Connector;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The settings of an entry in `bridges`. The built-in MQTT bridge has all of these settings. For
/// other bridge types, the accessor of a setting that the type does not have throws an exception.
@NullMarked
public interface BridgeConfiguration {
  Connector connector();

  default String url() {
    throw noKey("url");
  }

  default List<BridgeTopicConfiguration> topics() {
    throw noKey("topics");
  }

  default String protocol() {
    throw noKey("protocol");
  }

  default @Nullable String clientId() {
    throw noKey("clientId");
  }

  default boolean cleanSession() {
    throw noKey("cleanSession");
  }

  default boolean tryPrivate() {
    throw noKey("tryPrivate");
  }

  default Duration keepAlive() {
    throw noKey("keepAlive");
  }

  default int maxInflight() {
    throw noKey("maxInflight");
  }

  default int packetBytes() {
    throw noKey("packetBytes");
  }

  default @Nullable String stateTopic() {
    throw noKey("stateTopic");
  }

  default @Nullable String username() {
    throw noKey("username");
  }

  default RemoteKeys access() {
    throw noKey("access");
  }

  default Duration timeout() {
    throw noKey("timeout");
  }

  private UnsupportedOperationException noKey(String name) {
    return new UnsupportedOperationException(getClass().getName() + " has no " + name);
  }
}
