package io.relais.plugins.history;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// The history, based on DuckDB.
public final class HistoryPlugin implements Plugin {
  @Override
  public String name() {
    return "history";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(new Extension("history", "History", HistorySettings.class));
  }
}
