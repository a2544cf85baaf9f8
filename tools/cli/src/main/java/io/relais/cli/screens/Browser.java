package io.relais.cli.screens;

import java.io.IOException;
import java.net.URI;

/// The user's web browser.
public final class Browser {
  private Browser() {}

  public static String program() {
    return System.getenv()
        .getOrDefault(
            "BROWSER", System.getProperty("os.name").startsWith("Mac") ? "open" : "xdg-open");
  }

  /// Opens `url` in the browser.
  ///
  /// @return whether the browser program could be started
  public static boolean tryOpen(URI url) {
    try {
      new ProcessBuilder(program(), url.toString())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start();
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
