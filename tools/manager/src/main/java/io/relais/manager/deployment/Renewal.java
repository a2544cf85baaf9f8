package io.relais.manager.deployment;

import io.relais.manager.group.GroupFiles;
import io.relais.manager.installation.Steps;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.util.List;

/// Gives the running nodes of a cluster new certificates. Replacing the CA takes three rounds, so
/// that any two nodes trust each other at all times: trust both CAs, switch to the new
/// certificates, and trust only the new CA. Running an interrupted renewal again resumes it.
///
/// Owner: the thread that runs the command.
public final class Renewal {
  /// Creates a [Deployment] that writes the certificates currently stored in `Secrets` to the
  /// hosts.
  public interface Deployments {
    Deployment now() throws IOException;
  }

  private final Secrets secrets;
  private final List<String> nodes;
  private final Steps steps;
  private final Deployments deployments;

  public Renewal(Secrets secrets, List<String> nodes, Steps steps, Deployments deployments) {
    this.secrets = secrets;
    this.nodes = nodes;
    this.steps = steps;
    this.deployments = deployments;
  }

  public void run(boolean newAuthority) throws IOException {
    Deployment current = deployments.now();
    current.requireCluster();
    current.requireNoOtherChange();
    if (newAuthority || secrets.isChangingAuthority()) {
      changeAuthority();
    } else {
      steps.step("issue new certificates", this::forgetCertificates);
      deployments.now().writeCertificates("write the new certificate");
    }
  }

  /// Replaces the certificates that the nodes present to devices and browsers. If the CA's private
  /// key is lost, this first creates a new CA, which stays even if the user declines. The user can
  /// then give it to the devices before the nodes use it.
  public void runForDevices(GroupFiles files) throws IOException {
    if (secrets.devices.authority() == null) {
      createDevicesAuthority(secrets, steps);
    }
    steps.approve(
        List.of(
            "The nodes will present new certificates from the CA in %s."
                .formatted(files.devicesAuthority()),
            "Devices that do not trust that file cannot connect with TLS afterwards. If they need it first, decline, and run this command again later."));
    if (steps.isDry) {
      return;
    }
    deployments.now().requireNoOtherChange();
    steps.step("issue new certificates", secrets.devices::forgetCertificates);
    deployments.now().writeCertificates("write the new certificate");
  }

  /// Replaces a lost CA for devices while no host responds, so that a restore can use new hosts.
  public static void runForDevicesWithoutHosts(GroupFiles files, Secrets secrets, Steps steps)
      throws IOException {
    steps.approve(
        List.of(
            "No host responds, so the manager will only create a new CA for devices, in %s."
                .formatted(files.devicesAuthority()),
            "Nodes on new hosts, as after `relais manager restore`, get their certificates from it. Every TLS device then needs that file."));
    createDevicesAuthority(secrets, steps);
  }

  private static void createDevicesAuthority(Secrets secrets, Steps steps) throws IOException {
    steps.step(
        "create a new CA for devices",
        () -> {
          var _ = secrets.devices.createAuthority();
        });
  }

  private void forgetCertificates() throws IOException {
    for (String node : nodes) {
      secrets.forget(node);
    }
  }

  private void changeAuthority() throws IOException {
    boolean begins = !secrets.isChangingAuthority();
    if (begins) {
      steps.step("create a new CA", secrets::addNextAuthority);
    }
    if (begins || secrets.hasNextAuthority()) {
      deployments.now().writeCertificates("trust both the old and the new CA");
      steps.step("issue new certificates", secrets::useNextAuthority);
    }
    deployments.now().writeCertificates("write the new certificate");
    steps.step("remove the old CA", secrets::dropOldAuthority);
    deployments.now().writeCertificates("trust only the new CA");
  }
}
