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

/// Bugs that the checker must notice. The program has no switches for them: they are edits of
/// copies of source files. In the lab, a [WeakeningAgent] puts their classes into the nodes.
@SuppressWarnings("ImmutableEnumChecker") // the lists are immutable
public enum Weakening {
  /// Nodes confirm entries of the log without waiting for the disk.
  NO_SYNC(
      Rule.LOST,
      "power-cut-all",
      new Edit(
          "plugins/raft/RaftSettings",
          "sizes(all);",
          "sizes(all); RaftServerConfigKeys.Log.setUnsafeFlushEnabled(all, true);"),
      new Edit("cluster/AppliedMark", "file.write(bytes, 0);", "file.size();"),
      new Edit("cluster/DataInspection", "tablesTimeMillis <= checkpointTimeMillis", "true"),
      new Edit(
          "plugins/raft/LogInspection",
          "stored = Math.max(stored, Math.max(expected.checkpoint(), expected.applied()));",
          "stored = -1;"),
      new Edit("plugins/raft/SyncedMark", "if (index > written)", "if (false)")),

  /// Only the node of a publisher knows which of its QoS 2 messages are not released yet.
  LOCAL_PACKET_IDS(
      Rule.TWICE,
      "kill",
      new Edit("storage/Messages", "sessions.receive(publisher, c.receivedId());", "")),

  /// A takeover relies on the direct link to the old node. The log does not enforce it.
  NO_FENCING(
      Rule.OWNERS,
      null,
      new Edit("storage/Sessions", "session.epoch == epoch && ", ""),
      new Edit("storage/SessionLifecycle", "effects.taken(before.clientId, before.epoch);", "")),

  /// A node that is behind answers with the retained messages that it has.
  LOCAL_READS(
      Rule.STALE,
      "partition",
      new Edit(
          "cluster/Requests",
          "readPage(false, question, size, answer);",
          "readPage(true, question, size, answer);")),

  /// The clients of a dead node count as having said goodbye.
  NO_ORPHAN_WILLS(
      Rule.WILL_MISSING,
      "kill",
      new Edit(
          "storage/SessionLifecycle",
          "leave(session, Parting.BY_SERVER,",
          "leave(session, Parting.GOODBYE,"));

  /// @param type the path of a class below `io/relais`
  private record Edit(String type, String from, String to) {
    String file() {
      String[] path = type.split("/", 3);
      String module = path[0].equals("plugins") ? "plugins/" + path[1] : "core/" + path[0];
      return module + "/src/main/java/io/relais/" + type + ".java";
    }
  }

  /// What the checker should report.
  public final Rule breaks;

  /// The faults that bring it out in the lab; null: only the simulation finds it reliably.
  final @Nullable String faults;

  private final List<Edit> edits;

  Weakening(Rule breaks, @Nullable String faults, Edit... edits) {
    this.breaks = breaks;
    this.faults = faults;
    this.edits = List.of(edits);
  }

  /// The words with which the report names the violation that this bug causes.
  public String symptom() {
    return breaks.title;
  }

  /// @param program a Java command with `-cp`
  /// @param folder gets the changed sources and their classes
  /// @return the command with the bug
  List<String> apply(List<String> program, Path repository, Path folder) throws IOException {
    compile(program.get(program.indexOf("-cp") + 1), repository, folder);
    List<String> weak = new ArrayList<>(program);
    weak.add(1, "-javaagent:" + WeakeningAgent.writeJar(folder) + "=" + folder);
    return weak;
  }

  /// @param folder is created, and gets the changed sources and their classes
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
