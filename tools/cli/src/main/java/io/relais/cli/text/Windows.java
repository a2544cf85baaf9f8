package io.relais.cli.text;

import java.nio.file.FileSystems;

/// What the `relais` command says on Windows.
public final class Windows {
  public static final String NO_CLUSTERS =
      "clusters and the manager run only on Linux. Use a Linux machine or WSL 2 for them. On Windows, 'relais start'"
          + " runs a single node, and 'relais ctl --url URL' manages a cluster that runs elsewhere";

  public static final String FIREWALL =
      "If devices cannot connect, allow Java in Windows Defender Firewall, and mark your network as private.";

  private Windows() {}

  /// Tests the file system rather than the name of the system, so that tests can simulate Windows.
  public static boolean isRunning() {
    return !FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
  }
}
