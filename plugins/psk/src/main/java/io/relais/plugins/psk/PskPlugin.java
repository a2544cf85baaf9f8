package io.relais.plugins.psk;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Lets a listener accept TLS with pre-shared keys.
public final class PskPlugin implements Plugin {
  @Override
  public String name() {
    return "psk";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(new Extension("psk", "TLS with pre-shared keys", BouncyCastlePsk.class));
  }
}
