package io.relais.manager.deployment;

import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.util.List;

/// Prepares the hosts of removed nodes for joining the cluster again. See
/// [CheckedHosts#formerMembers].
public final class FormerMembers {
  private FormerMembers() {}

  public static void reclaim(List<Installation> nodes, Steps steps) throws IOException {
    // A node of any version tolerates a folder of this name.
    String folder = Rebuild.newFolderName("before-recovery-", steps);
    steps.each(
        nodes,
        node ->
            steps.step(
                node,
                "move the data of a removed node to " + node.data + "/" + folder,
                () -> {
                  node.call("reclaim", folder);
                  node.survey();
                }));
  }
}
