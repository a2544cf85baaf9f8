package io.relais.cli;

import io.relais.server.config.Configuration;
import io.relais.server.store.ClusterRecovery;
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

/// `relais cluster recover`.
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Continues with the data of one stopped node, when the cluster cannot get a majority again.",
      "It applies the whole log of this node, and makes the node the first of a new cluster. The"
          + " configuration says who the members are, or that it is a single node. Without one, they"
          + " stay the same. The files from before stay in the data directory."
    })
final class RecoverCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "DIRECTORY",
      description = "Data directory. Default: the key 'data' of the configuration.")
  @Nullable Path directory;

  @Mixin ConfigurationOptions options = new ConfigurationOptions();

  @Option(
      names = "--skip",
      paramLabel = "ENTRY",
      split = ",",
      description =
          "Leave out this entry of the log, because it ends every node. Their output names it. Repeatable.")
  List<Long> skipped = List.of();

  @Override
  public Integer call() throws IOException {
    Configuration configuration = options.load().configuration();
    // The environment can configure a cluster too.
    boolean isGiven = !options.isEmpty() || configuration.cluster() != null;
    Path path = directory == null ? configuration.data() : directory;
    ClusterRecovery.Recovered recovered =
        ClusterRecovery.run(path, isGiven ? configuration : null, Set.copyOf(skipped));
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        recovered.lastEntry() <= 0
            ? "Kept all that this node had applied:"
            : "Kept all that this node had, up to entry " + recovered.lastEntry() + " of the log:");
    StoreCommand.print(recovered.checked(), out);
    out.println();
    recovered.notes().forEach(note -> out.println(note + "."));
    out.println(
        "The files from before are in "
            + recovered.kept()
            + ". Delete that folder when all is well.");
    out.println(nextStep(recovered, configuration));
    out.flush();
    return recovered.checked().isSound() ? 0 : Failures.FAILED;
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
            : "Next: if %s still has data, stop it and move its data directory away. Then start all nodes. They copy the data of %s."
                .formatted(String.join(" or ", others), recovered.node());
    return configuration.cluster() == null || configuration.cluster().log() == null
        ? next
        : next + " Before that, begin a new log: see docs/external-log.md.";
  }
}
