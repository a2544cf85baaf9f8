package io.relais.node.extension;

import io.relais.spi.Source;
import java.io.IOException;

/// The [Source] of a plugin. It runs on the thread of its connector, without a time limit.
record GuardedSource(Source.Settings settings, PluginGuard guard) implements Source.Settings {
  @Override
  public String address() {
    return guard.describe("address", settings::address);
  }

  @Override
  public Source open() {
    return context -> {
      Thread.currentThread().setContextClassLoader(guard.loader());
      try {
        settings.open().run(context);
      } catch (IOException | InterruptedException e) {
        throw e;
      } catch (Throwable e) { // also a class that is missing, or a stack overflow
        throw guard.onThrown("run", e);
      }
    };
  }
}
