package io.relais.lab;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The host names of the nodes. A hosts file stands in for the name server.
///
/// Owner: the thread of the [Lab].
final class Dns {
  private final Path file;
  private final Path pipe;
  private final List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));

  Dns(Path home, int nodes) throws IOException {
    file = home.resolve("hosts");
    pipe = home.resolve("hosts.pipe");
    for (int number = 1; number <= nodes; number++) {
      lines.add(Network.address(number) + " " + hostName(number));
    }
    replaceFile(lines);
  }

  static String hostName(int number) {
    return Node.name(number) + ".lab.test";
  }

  /// Returns the JVM option that makes a node resolve names with this hosts file.
  String jvmOption() {
    return "-Djdk.net.hosts.file=" + file;
  }

  void fail() throws IOException {
    replaceFile(lines.subList(0, 1));
  }

  /// Makes lookups hang by replacing the hosts file with a named pipe. Opening a pipe blocks until
  /// it has a writer.
  void hang() throws IOException {
    Commands.run("mkfifo", pipe.toString());
    Files.move(Files.createLink(file.resolveSibling("hosts.new"), pipe), file, ATOMIC_MOVE);
  }

  void repair() throws IOException {
    replaceFile(lines);
    if (Files.exists(pipe)) {
      new RandomAccessFile(pipe.toFile(), "rw").close(); // unblocks the hanging lookups
      Files.delete(pipe);
    }
  }

  private void replaceFile(List<String> content) throws IOException {
    Files.move(Files.write(file.resolveSibling("hosts.new"), content), file, ATOMIC_MOVE);
  }
}
