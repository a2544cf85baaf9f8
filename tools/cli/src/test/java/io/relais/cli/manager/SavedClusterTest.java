package io.relais.cli.manager;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.manager.ManagedGroup;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests `relais cluster try` with the directory of an earlier run, whose nodes ignore `--port`.
class SavedClusterTest {
  @TempDir private Path folder;

  @Test
  void the_error_for_a_port_in_use_suggests_the_command_for_a_new_cluster() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      save(new Instance.Ports(taken.getLocalPort(), 5_101, 5_102, 5_103));
      var command = new TryCommand("test");
      new CommandLine(command).parseArgs("--dir", folder.toString());

      assertThatThrownBy(command::call)
          .hasMessageContaining("Port " + taken.getLocalPort() + " is in use")
          .hasMessageMatching(".*keeps its ports.* cluster try --port \\d+");
    }
  }

  private void save(Instance.Ports ports) throws IOException {
    var files = new GroupFiles(new Home(folder, folder.resolve("cache")), "try");
    var terminal = new Terminal(new PrintWriter(new StringWriter()), Terminal.Shows.NOTHING, false);
    var options = new ManagedGroup.Options("test", Duration.ofMinutes(1), false);
    try (var group = new ManagedGroup(files, terminal, options)) {
      var node = new Instance("n1", null, "127.0.0.1", null, ports, null);
      group.create(Group.local(List.of(node)), 0, List.of());
    }
  }
}
