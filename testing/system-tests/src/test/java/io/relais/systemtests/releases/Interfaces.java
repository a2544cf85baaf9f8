package io.relais.systemtests.releases;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The interfaces that a build offers to programs, as sorted lines. Each line states one fact, like
/// `key acme.ca type path`.
///
/// A later build may add lines but must not remove any. The exception is a line of the form
/// `SUBJECT requires NAME`, which says that a command, route or configuration section has a
/// mandatory part. Such a line may be removed, but must not be added for a subject that already had
/// a line in the earlier build.
record Interfaces(NavigableSet<String> facts) {
  static final String REQUIRES = " requires ";

  static Interfaces of(Collection<String> facts) {
    return new Interfaces(new TreeSet<>(facts));
  }

  /// Runs the build to discover its interfaces.
  ///
  /// @param directory an empty directory for the files of nodes and commands
  static Interfaces of(Build build, Path directory) throws IOException {
    NavigableSet<String> facts = new TreeSet<>(KeyFacts.of(build));
    // The socket is bound but not listening, so connections are refused and no other process can
    // take the port.
    try (var deadSocket = new Socket()) {
      deadSocket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      int deadPort = deadSocket.getLocalPort();
      try (var node = ProbedNode.single(build, directory.resolve("single"), facts, deadPort);
          var member =
              facts.contains("key cluster")
                  ? ProbedNode.clustered(build, directory.resolve("member"), facts, deadPort)
                  : null) {
        facts.addAll(RouteFacts.of(node.api()));
        facts.addAll(TopicFacts.of(node));
        facts.addAll(MetricFacts.of(node, facts));
        if (member != null) {
          facts.addAll(MetricFacts.of(member.api()));
        }
        facts.addAll(ExitCodeFacts.ofCommands(build, node, deadPort));
        facts.addAll(ExitCodeFacts.ofProcesses(build, node));
      }
    }
    return new Interfaces(facts);
  }

  void write(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, facts);
  }

  /// Returns the changes in `later` that would break a program written against these interfaces.
  List<String> brokenBy(Interfaces later) {
    Stream<String> gone =
        facts.stream()
            .filter(fact -> !fact.contains(REQUIRES) && !later.facts.contains(fact))
            .map(fact -> "gone: " + fact);
    Stream<String> demanded =
        later.facts.stream()
            .filter(fact -> fact.contains(REQUIRES) && !facts.contains(fact))
            .filter(fact -> facts.contains(fact.substring(0, fact.indexOf(REQUIRES))))
            .map(fact -> "new: " + fact);
    return Stream.concat(gone, demanded).toList();
  }
}
