package io.relais.plugins.bridge;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Bridges to other MQTT brokers.
public final class BridgePlugin implements Plugin {
  @Override
  public String name() {
    return "bridge";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(new Extension("mqtt", "MQTT bridge", BridgeSettings.class));
  }
}
