package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.api.Leader;
import io.relais.api.NewNode;
import io.relais.api.Rebalance;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/// Shows and changes a cluster.
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Shows the cluster, and adds, drains and removes nodes.",
    subcommands = HelpCommand.class)
final class ClusterCommands implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    throw new ParameterException(
        spec.commandLine(),
        "Add a command: status, add, remove, drain, rebalance, transfer or finalize");
  }

  @Command(
      name = "status",
      mixinStandardHelpOptions = true,
      description =
          "Lists the cluster's nodes, showing the leader and any that are down or lagging.")
  int status(@Mixin ApiOptions apiOptions) throws IOException {
    return NodeCommands.list(apiOptions);
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Allows a new node to join. Start it before or after this command.")
  int add(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = "--non-voting",
              description = "The node serves clients, but does not count toward the majority.")
          boolean nonVoting,
      @Parameters(index = "0", paramLabel = "NODE", description = "Node ID (node.id).") String node,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "HOST:PORT",
              description =
                  "Address at which other nodes reach the new node. Optional with cluster.discovery.")
          @Nullable String address)
      throws IOException {
    return apiOptions.run(
        api ->
            apiOptions.printResult(
                api.call(
                    "POST",
                    "/api/v1/nodes",
                    new NewNode(node, address, nonVoting ? Boolean.FALSE : null),
                    JsonNode.class),
                "Added " + node + ". It joins as soon as it runs with an empty data directory."));
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a node permanently. If it is running, it drains and stops.")
  int remove(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = "--discard-history",
              description = "Remove the node even if no other node has all points of its history.")
          boolean discardsHistory,
      @Parameters(paramLabel = "NODE", description = "Node ID (node.id).") String node)
      throws IOException {
    return apiOptions.run(
        api -> {
          Map<String, Boolean> query = discardsHistory ? Map.of("discardHistory", true) : Map.of();
          api.call("DELETE", ApiClient.path("/api/v1/nodes/{}", query, node), null);
          apiOptions.printText("Removed " + node + ".");
        },
        true);
  }

  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = "Moves a node's clients to the other nodes, and refuses new clients.")
  int drain(
      @Mixin ApiOptions apiOptions,
      @Option(names = "--undo", description = "Let the node accept clients again.") boolean undo,
      @Parameters(paramLabel = "NODE", description = "Node ID (node.id).") String node)
      throws IOException {
    return apiOptions.run(
        api -> {
          api.call(
              undo ? "DELETE" : "PUT",
              ApiClient.path("/api/v1/nodes/{}/drain", Map.of(), node),
              null);
          // After `--undo`, do not say that the node accepts clients again. A node that has paused
          // itself because its disk is nearly full still refuses clients.
          apiOptions.printText(
              undo ? "The drain of " + node + " has ended." : node + " is draining.");
        });
  }

  @Command(
      name = "rebalance",
      mixinStandardHelpOptions = true,
      description = "Starts moving clients to nodes with fewer clients.")
  int rebalance(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = "--per-second",
              paramLabel = "N",
              defaultValue = "100",
              description = "How many clients to move per second. Default: 100.")
          int perSecond,
      @Option(
              names = "--wait",
              description =
                  "Wait for rebalancing to finish. The exit code is 1 unless the nodes are balanced.")
          boolean waits,
      @Option(
              names = "--status",
              description = "Only show progress. The exit code is 1 if clients did not reconnect.")
          boolean status,
      @Option(names = "--stop", description = "Stop rebalancing.") boolean stop)
      throws IOException {
    if (status && stop) {
      throw apiOptions.usageError("give --status or --stop, not both");
    }
    String path = "/api/v1/cluster/rebalance";
    return apiOptions.run(
        api -> {
          if (stop) {
            api.call("DELETE", path, null);
          }
          JsonNode response =
              stop || status
                  ? api.call("GET", path, null, JsonNode.class)
                  : api.call("POST", path + "?perSecond=" + perSecond, null, JsonNode.class);
          while (waits && response.get("running").booleanValue()) {
            pause();
            response = api.call("GET", path, null, JsonNode.class);
          }
          Rebalance last = Json.MAPPER.treeToValue(response, Rebalance.class);
          apiOptions.printResult(response, describe(last));
          if (!stop && (last.lost() != null || (waits && last.problem() != null))) {
            throw new IOException("The rebalancing has failed");
          }
        });
  }

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(POLL_INTERVAL);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Stopped waiting; the rebalancing continues");
    }
  }

  private static String describe(Rebalance last) {
    if (last.running()) {
      return "Clients are being moved, %d so far. --status shows progress, and --status --wait shows the result."
          .formatted(last.sent());
    }
    if (last.lost() != null) {
      return "The rebalancing has stopped: %s.".formatted(last.problem());
    }
    return last.problem() == null
        ? "The nodes were balanced after %d clients were moved.".formatted(last.sent())
        : "Rebalancing is not running: %s. %d clients were moved."
            .formatted(last.problem(), last.sent());
  }

  @Command(
      name = "transfer",
      mixinStandardHelpOptions = true,
      description = "Makes another node the leader.")
  int transfer(
      @Mixin ApiOptions apiOptions,
      @Parameters(
              arity = "0..1",
              paramLabel = "NODE",
              description = "The new leader. Default: any other node that is ready.")
          @Nullable String node)
      throws IOException {
    return apiOptions.run(
        api -> {
          JsonNode leader =
              api.call("POST", "/api/v1/cluster/transfer", new Leader(node), JsonNode.class);
          apiOptions.printResult(leader, leader.get("node").stringValue() + " leads the cluster.");
        });
  }

  @Command(
      name = "finalize",
      mixinStandardHelpOptions = true,
      description = "Finishes an upgrade and enables its new features. You cannot undo this.")
  int finalizeUpgrade(@Mixin ApiOptions apiOptions) throws IOException {
    return apiOptions.run(
        api -> {
          api.call("PUT", "/api/v1/cluster/finalize", null);
          apiOptions.printText(
              "The upgrade is finalized. The cluster uses the newest format of this version.");
        });
  }
}
