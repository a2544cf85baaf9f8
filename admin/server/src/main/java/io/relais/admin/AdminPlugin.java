package io.relais.admin;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// The plugin that provides the dashboard, the REST API and metrics.
public final class AdminPlugin implements Plugin {
  @Override
  public String name() {
    return "admin";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(new Extension("admin", "Dashboard and REST API", AdminLauncher.class));
  }
}
