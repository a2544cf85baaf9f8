package io.relais.manager.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/// The local machine. Commands run with the current user's privileges.
///
/// @param folder the working directory for commands, if it exists
public record LocalHost(Path folder) implements Host {
  @Override
  public Programs.Result run(Script script, boolean privileged, Consumer<String> lines)
      throws IOException {
    ProcessBuilder sh = inFolder("sh", "-c", Script.READER);
    // Remove the user's RELAIS_ variables, because a node would inherit them and they would
    // override its configuration.
    if (privileged) {
      sh.environment()
          .keySet()
          .removeIf(name -> name.startsWith("RELAIS_") && !name.equals("RELAIS_JAVA_HOME"));
    }
    return Programs.run(sh, script.stream(""), script.limit(), lines);
  }

  @Override
  public int reach(int port) {
    return port;
  }

  @Override
  public ProcessBuilder shell() {
    return inFolder(System.getenv().getOrDefault("SHELL", "sh"));
  }

  private ProcessBuilder inFolder(String... command) {
    return new ProcessBuilder(command)
        .directory(Files.isDirectory(folder) ? folder.toFile() : null);
  }

  @Override
  public void close() {}
}
