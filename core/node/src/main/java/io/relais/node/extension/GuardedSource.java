package io.relais.node.extension;

import io.relais.spi.Source;
import java.io.IOException;

/// Wraps a plugin's [Source]. The source runs on its connector's thread, without a timeout.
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
      } catch (Throwable e) {
        // catch errors too, such as a missing class or a stack overflow in the plugin
        throw guard.onThrown("run", e);
      }
    };
  }
}
