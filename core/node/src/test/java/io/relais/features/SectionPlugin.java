package io.relais.features;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// A test plugin that counts as built in because of its package.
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
