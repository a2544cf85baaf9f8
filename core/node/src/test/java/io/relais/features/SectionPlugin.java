package io.relais.features;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// A test plugin that provides one configuration section. Relais treats it as a built-in plugin,
/// because it is in the package `io.relais.features`.
public record SectionPlugin(Extension section) implements Plugin {
  @Override
  public String name() {
    return section.name();
  }

  @Override
  public List<Extension> extensions() {
    return List.of(section);
  }
}
