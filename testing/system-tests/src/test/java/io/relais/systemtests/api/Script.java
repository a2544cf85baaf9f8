package io.relais.systemtests.api;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Commands;
import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Runs shell scripts in which the `relais` command is available and signed in to a node.
public final class Script {
  private Script() {}

  /// @return the output of the commands
  public static String run(Path folder, EmbeddedRelais node, Api api, String commands)
      throws IOException {
    String program =
        RelaisProcess.command(List.of()).stream().collect(Collectors.joining("' '", "'", "'"));
    Path file =
        Files.writeString(
            folder.resolve("script"),
            """
        set -eo pipefail
        exec 2>&1 </dev/null
        cd '%s'
        export RELAIS_URL=http://127.0.0.1:%d RELAIS_KEY=%s
        relais() { %s "$@"; }
        %s
        """
                .formatted(folder, node.api().getPort(), api.token(), program, commands));
    return Commands.run("bash", file.toString());
  }
}
