package io.relais.cli;

import io.relais.node.config.Configuration;
import io.relais.server.store.ClusterRecovery;
import io.relais.server.store.StoreFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/// `relais cluster recover`: uses the data of one stopped node to start a new cluster or a single
/// node, when the old cluster cannot regain a majority.
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Recovers from the data of one stopped node when the cluster cannot regain a majority.",
      "Applies this node's entire log and makes it the first node of a new cluster. The configuration"
          + " defines the new members, or a single node. Without a configuration, the members stay the same."
          + " The previous files are kept in the data directory."
    })
final class RecoverCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "DIRECTORY",
      description = "Data directory. Default: the 'data' setting.")
  @Nullable Path directory;

  @Mixin ConfigurationOptions options = new ConfigurationOptions();

  @Option(
      names = "--skip",
      paramLabel = "ENTRY",
      split = ",",
      description =
          "Skip a log entry that crashes every node. The nodes' output identifies the entry. Repeatable.")
  List<Long> skipped = List.of();

  @Option(names = "--json", description = "Print one JSON object, also after a failure.")
  boolean json;

  @Override
  public Integer call() throws IOException {
    try {
      return recover();
    } catch (IOException e) {
      if (json) {
        JsonResults.print(
            JsonResults.failure(ClusterRecovery.isNoData(e) ? "no-data" : "failed", e), spec);
      }
      throw e;
    }
  }

  private int recover() throws IOException {
    Configuration configuration = options.load().configuration();
    // If the user gave no configuration, the recovered node keeps its previous name and cluster
    // members. A cluster configured through environment variables counts as a given configuration,
    // even without command-line options.
    boolean isGiven = !options.isEmpty() || configuration.cluster() != null;
    Path path = directory == null ? configuration.data() : directory;
    ClusterRecovery.Recovered recovered =
        ClusterRecovery.run(path, isGiven ? configuration : null, Set.copyOf(skipped));
    boolean isSound = recovered.checked().isSound();
    Long points =
        isSound && recovered.checked().history() == StoreFiles.HistoryCheck.CHECKED
            ? StoreFiles.countPoints(path)
            : null;
    if (json) {
      ObjectNode result = JsonResults.of("recovered", recovered.checked());
      result.put("lastEntry", recovered.lastEntry()).put("historyPoints", points);
      result.putPOJO("notes", recovered.notes()).putPOJO("omittedMembers", recovered.omitted());
      JsonResults.print(result.put("previousFiles", recovered.kept().toString()), spec);
    } else {
      print(recovered, points, configuration);
    }
    return isSound ? 0 : Failures.FAILED;
  }

  private void print(
      ClusterRecovery.Recovered recovered, @Nullable Long points, Configuration configuration) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        recovered.lastEntry() <= 0
            ? "Kept this data:"
            : "Kept this node's data up to entry " + recovered.lastEntry() + " of the log:");
    if (points != null) {
      out.printf("%-18s %d%n", "history points", points);
    }
    StoreCommand.print(recovered.checked(), out);
    out.println();
    recovered.notes().forEach(note -> out.println(note + "."));
    if (!recovered.omitted().isEmpty()) {
      out.printf(
          "The configuration does not list %s, so the new cluster has no such member. Stop each omitted node, and move its data directory away. To keep these members, list them in cluster.members, and run this again.%n",
          String.join(" or ", recovered.omitted()));
    }
    out.println(
        "The previous files are in "
            + recovered.kept()
            + ". Delete that folder once everything works.");
    out.println(nextStep(recovered, configuration));
    out.flush();
  }

  private static String nextStep(ClusterRecovery.Recovered recovered, Configuration configuration) {
    List<String> others = recovered.others();
    if (others == null) {
      return "Next: start it as a single node.";
    }
    String next =
        others.isEmpty()
            ? "Next: start %s. It is a cluster of one, to which you can add nodes."
                .formatted(recovered.node())
            : "Next: if %s still has data, stop it and move its data directory away, unless it is waiting for a repair. Make sure that each empty node lists all members in cluster.members, or it creates a cluster of its own. Then start all nodes. They copy the data of %s."
                .formatted(String.join(" or ", others), recovered.node());
    return configuration.cluster() == null || configuration.cluster().log() == null
        ? next
        : next + " Before that, start a new log: see docs/external-log.md.";
  }
}
