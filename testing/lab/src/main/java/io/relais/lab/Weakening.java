package io.relais.lab;

import io.relais.lab.Violation.Rule;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// Deliberate bugs that the fault tests must detect. Relais has no switches for them. Instead, each
/// bug is a set of edits to copies of source files. For tests with real node processes, a
/// [WeakeningAgent] loads the resulting classes into the nodes.
@SuppressWarnings("ImmutableEnumChecker") // the lists are immutable
public enum Weakening {
  /// Nodes acknowledge log entries without waiting for the disk.
  NO_SYNC(
      Rule.LOST,
      "power-cut-all",
      new Edit(
          "plugins/raft/RaftSettings",
          "sizes(all);",
          "sizes(all); RaftServerConfigKeys.Log.setUnsafeFlushEnabled(all, true);"),
      new Edit("cluster/state/AppliedMark", "file.write(bytes, 0);", "file.size();"),
      new Edit(
          "cluster/startup/DataInspection", "tablesTimeMillis <= checkpointTimeMillis", "true"),
      new Edit(
          "plugins/raft/LogInspection",
          "stored = Math.max(stored, Math.max(expected.checkpoint(), expected.applied()));",
          "stored = -1;"),
      new Edit("plugins/raft/SyncedMark", "if (index > written)", "if (false)")),

  /// The packet IDs of a publisher's QoS 2 messages that await PUBREL are not replicated, so only
  /// the publisher's own node knows them.
  LOCAL_PACKET_IDS(
      Rule.TWICE,
      "kill",
      new Edit("storage/Messages", "sessions.receive(publisher, c.receivedId());", "")),

  /// A session takeover relies only on a direct node-to-node request to close the old connection.
  /// The store neither rejects commands from the old connection nor tells the old node about the
  /// takeover.
  NO_FENCING(
      Rule.OWNERS,
      null,
      new Edit("storage/Sessions", "session.epoch == epoch && ", ""),
      new Edit("storage/SessionLifecycle", "effects.taken(before.clientId, before.epoch);", "")),

  /// A lagging node serves retained messages from its own stale copy.
  LOCAL_READS(
      Rule.STALE,
      "partition",
      new Edit(
          "cluster/ordering/Requests",
          "readPage(false, query, size, answer);",
          "readPage(true, query, size, answer);")),

  /// The clients of a dead node are treated as having disconnected normally, so their wills are not
  /// published.
  NO_ORPHAN_WILLS(
      Rule.WILL_MISSING,
      "kill",
      new Edit(
          "storage/SessionLifecycle",
          "leave(session, Parting.BY_SERVER,",
          "leave(session, Parting.GOODBYE,"));

  /// @param type the path of a class, relative to `io/relais`
  private record Edit(String type, String from, String to) {
    String file() {
      String[] path = type.split("/", 3);
      String module = path[0].equals("plugins") ? "plugins/" + path[1] : "core/" + path[0];
      return module + "/src/main/java/io/relais/" + type + ".java";
    }
  }

  /// The kind of violation that the checker should report for this bug.
  public final Rule breaks;

  /// The faults that expose this bug in a real cluster, or null if only the deterministic
  /// simulation finds it reliably.
  final @Nullable String faults;

  private final List<Edit> edits;

  Weakening(Rule breaks, @Nullable String faults, Edit... edits) {
    this.breaks = breaks;
    this.faults = faults;
    this.edits = List.of(edits);
  }

  /// Returns the report's title for the violation that this bug causes.
  public String symptom() {
    return breaks.title;
  }

  /// @param program a Java command with a `-cp` option
  /// @param folder the directory for the edited sources and their classes
  /// @return a command that runs Relais with this bug
  List<String> apply(List<String> program, Path repository, Path folder) throws IOException {
    compile(program.get(program.indexOf("-cp") + 1), repository, folder);
    List<String> weak = new ArrayList<>(program);
    weak.add(1, "-javaagent:" + WeakeningAgent.writeJar(folder) + "=" + folder);
    return weak;
  }

  /// Compiles edited copies of the source files.
  ///
  /// @param folder the directory to create for the edited sources and their classes
  public void compile(String classPath, Path repository, Path folder) throws IOException {
    Files.createDirectory(folder);
    List<String> javac =
        new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", folder.toString()));
    for (Edit edit : edits) {
      Path file = repository.resolve(edit.file());
      String source = Files.readString(file);
      if (!source.contains(edit.from)
          || source.indexOf(edit.from) != source.lastIndexOf(edit.from)) {
        throw new IOException("%s must contain '%s' once, for %s".formatted(file, edit.from, this));
      }
      Path copy = folder.resolve(file.getFileName());
      javac.add(Files.writeString(copy, source.replace(edit.from, edit.to)).toString());
    }
    var output = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler().run(null, output, output, javac.toArray(String[]::new))
        != 0) {
      throw new IOException(this + " does not compile: " + output.toString(StandardCharsets.UTF_8));
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
