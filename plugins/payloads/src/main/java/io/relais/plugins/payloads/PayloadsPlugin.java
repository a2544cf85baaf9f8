package io.relais.plugins.payloads;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Binary payloads, expressions and schemas for data rules.
public final class PayloadsPlugin implements Plugin {
  @Override
  public String name() {
    return "payloads";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(
        new Extension("payloads", "Binary payloads and expressions", PayloadSettings.class));
  }
}
