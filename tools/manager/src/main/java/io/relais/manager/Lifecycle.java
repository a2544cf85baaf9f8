package io.relais.manager;

import io.relais.manager.deployment.CheckedHosts;
import io.relais.manager.deployment.Fleet;
import io.relais.manager.deployment.HostCheck.Mode;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Starts, stops and restarts installed nodes.
///
/// Owner: the thread that runs the command.
final class Lifecycle {
  private final OpenGroup open;
  private final Steps steps;

  Lifecycle(OpenGroup open) {
    this.open = open;
    steps = open.steps;
  }

  void start(List<String> names) throws IOException {
    open.lockConsistentGroup();
    List<Installation> chosen = open.chosen(names);
    CheckedHosts hosts = open.check(open.all(), Mode.EMERGENCY, List.of());
    hosts.require(chosen, "");
    steps.each(
        open.installed(names).stream().filter(node -> !node.lastSurvey().isRunning()).toList(),
        node ->
            steps.step(node, "start", () -> node.call("activate", node.lastSurvey().current())));
    awaitStarted(open.fleet(hosts.own()), chosen);
  }

  private void awaitStarted(Fleet fleet, List<Installation> chosen) throws IOException {
    if (2
            * fleet.all.stream()
                .filter(node -> node.lastSurvey().isRunning() || chosen.contains(node))
                .count()
        > open.group().instances().size()) {
      steps.step("wait until ready", () -> fleet.awaitStarted(chosen));
    } else {
      steps.step("check for failed starts", () -> fleet.requireRunning(chosen));
      steps.dialog.report(
          "The cluster serves clients when more than half of its instances are running.");
    }
  }

  void stop(List<String> names) throws IOException {
    open.lock();
    CheckedHosts hosts = open.check(open.chosen(names), Mode.EMERGENCY, List.of());
    // Stop as many nodes as possible, even if the command then fails.
    steps.each(
        hosts.own(),
        node -> {
          if (node.lastSurvey().claimed() && !node.lastSurvey().process().equals("stopped")) {
            steps.step(node, "stop", node::stop);
          }
        });
    hosts.require(open.chosen(names), "");
  }

  void restart(List<String> names) throws IOException {
    Fleet fleet = open.fleet(open.checkAll(Mode.NORMAL).own());
    List<Installation> down = new ArrayList<>();
    Map<Installation, String> up = new HashMap<>();
    for (Installation node : open.installed(names)) {
      if (node.lastSurvey().isRunning() && node.isUp()) {
        up.put(node, node.lastSurvey().current());
      } else {
        down.add(node);
      }
    }
    for (Installation node : fleet.all) {
      if (!up.isEmpty() && !node.lastSurvey().isRunning() && !down.contains(node)) {
        throw new IOException(
            node.name()
                + " is not running, so the cluster cannot spare another instance; start it first");
      }
    }
    if (!down.isEmpty()) {
      steps.each(
          down,
          node ->
              steps.step(
                  node, "restart", () -> node.call("activate", node.lastSurvey().current())));
      awaitStarted(fleet, down);
    }
    if (!up.isEmpty()) {
      fleet.ensureKey();
      fleet.roll(up, "restart");
    }
  }
}
