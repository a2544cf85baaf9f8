package io.relais.manager.cloud;

import static java.util.Objects.requireNonNull;

import io.relais.api.Json;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import io.relais.manager.group.InvalidInputException;
import io.relais.manager.group.PlanDeclinedException;
import io.relais.manager.group.PrivateFile;
import io.relais.manager.group.ShortHash;
import io.relais.manager.host.Host;
import io.relais.manager.host.Programs;
import io.relais.manager.host.Script;
import io.relais.manager.installation.CloudMachines;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import io.relais.manager.terraform.TerraformPlan;
import io.relais.manager.terraform.TerraformProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Manages the machines that Terraform creates for one managed broker. The Terraform module takes
/// the node names and returns the addresses.
///
/// The manager records each machine before installing anything on it. It never applies a plan that
/// deletes a recorded machine, unless that is the purpose of the command.
///
/// Owner: the thread that runs the command, which holds the broker's lock file.
public final class Cloud {
  private static final String WAIT_FOR_LOCK = "-lock-timeout=15m";
  private static final String PLAN = "tfplan";

  private final GroupFiles files;
  private final Group group;
  private final Steps steps;
  private final Path folder;
  private final JsonNode knownMachines;
  private final TerraformProgram terraform;
  // the instances that have a machine in the current Terraform plan; `plan` and `lost` describe the
  // same plan
  private List<String> names = List.of();
  private TerraformPlan plan = new TerraformPlan(Json.MAPPER.createObjectNode());
  private final Set<String> lost = new TreeSet<>();

  public Cloud(GroupFiles files, Group group, Steps steps) throws IOException {
    this.files = files;
    this.group = group;
    this.steps = steps;
    folder = files.folder().resolve("terraform");
    knownMachines = CloudMachines.read(files);
    terraform = new TerraformProgram(folder, steps.environment.terraform());
  }

  /// Whether Terraform may have created any cloud resources for this managed broker.
  public static boolean wasUsed(GroupFiles files, Group group) {
    return (group.provider().isCloud()
            && group.instances().stream().anyMatch(instance -> instance.host() != null))
        || Files.exists(CloudMachines.file(files))
        || Files.exists(files.folder().resolve("terraform/terraform.tfstate"));
  }

  /// Whether this instance had a machine when the command began.
  public boolean hadMachine(String name) {
    return knownMachines.has(name);
  }

  /// Creates a Terraform plan with one machine per instance. The plan also deletes the machines of
  /// instances that were declared lost in a recovery.
  ///
  /// @param leaving the instance whose machine should be deleted, or null
  /// @param force whether to continue even if Terraform has lost track of a machine that should be
  ///   deleted
  /// @return the instances whose machines no longer exist, or were marked for replacement with
  ///   `terraform taint`
  public Set<String> plan(@Nullable String leaving, boolean force) throws IOException {
    names = allNames().stream().filter(name -> !name.equals(leaving)).toList();
    List<String> givenUp =
        files.lostInstances().stream()
            .map(Instance::name)
            .filter(name -> !allNames().contains(name))
            .toList();
    makePlan(names, false, name -> name.equals(leaving) || givenUp.contains(name), force);
    givenUp.forEach(lost::remove);
    return lost;
  }

  /// Returns the Scaleway resources in the plan.
  public ScalewayPlan planned() {
    return new ScalewayPlan(plan);
  }

  public void destroy(boolean force) throws IOException {
    makePlan(allNames(), true, _ -> true, force);
    approve(List.of());
    applyPlan();
  }

  private List<String> allNames() {
    return group.instances().stream().map(Instance::name).toList();
  }

  private void makePlan(
      List<String> machines, boolean destroys, Predicate<String> mayDelete, boolean force)
      throws IOException {
    for (Instance instance : group.instances()) {
      if (instance.host() != null && !hadMachine(instance.name())) {
        giveUp(
            instance.name(),
            instance.address(),
            "is not in " + CloudMachines.file(files) + ". Restore that folder",
            mayDelete,
            force);
      }
    }

    String before = Files.exists(configuration()) ? Files.readString(configuration()) : null;
    writeConfiguration(machines);
    if (Files.exists(folder.resolve(".terraform.tfstate.lock.info"))) {
      steps.dialog.report(
          "An earlier Terraform run has not finished. If it is still in progress, this run will wait for it.");
    }
    try {
      steps.runReadOnly(
          "terraform init",
          () ->
              terraform.run(
                  _ -> {},
                  "init",
                  "-upgrade="
                      + (group.provider() == Group.Provider.SCALEWAY
                          && Scaleway.hasOldProvider(folder))));
      steps.runReadOnly(
          "terraform plan",
          () ->
              terraform.run(
                  _ -> {}, "plan", WAIT_FOR_LOCK, "-out=" + PLAN, "-destroy=" + destroys));
      plan = new TerraformPlan(terraform.json("show", PLAN));
      for (String name : knownMachines.propertyNames()) {
        check(name, mayDelete, force);
      }
    } finally {
      if (before != null
          // Restore the previous configuration, because the user has not approved this change yet
          // and may run Terraform by hand in this folder.
          && !knownMachines.isEmpty()) {
        PrivateFile.replace(configuration(), before);
      }
    }
  }

  private void check(String name, Predicate<String> mayDelete, boolean force) throws IOException {
    String address = knownMachines.path(name).path("address").asString("");
    switch (plan.fate(name, CloudMachines.id(knownMachines.path(name)))) {
      case KEPT -> {}
      case TAINTED -> lost.add(name);
      case DELETED -> {
        if (!mayDelete.test(name)) {
          throw new IOException(
              "Terraform would delete the machine of %s with its data, or its disk or address, so nothing was changed. Undo the change in %s or in the module. To replace a machine, add an instance and remove the old one"
                  .formatted(name, files.file()));
        }
      }
      case MISSING -> {
        if (!CloudMachines.hasTerraformState(files)) {
          giveUp(
              name,
              address,
              "may be running, but Terraform's state is missing. Restore it in " + folder,
              mayDelete,
              force);
        } else if (isReachable(name)) {
          giveUp(
              name,
              address,
              "is running, but Terraform does not find it. Check that your credentials are for the same project as before",
              mayDelete,
              force);
        }
        lost.add(name);
      }
    }
  }

  /// Handles a machine that Terraform or the manager has lost track of. Such a machine may still
  /// cost money, so this fails unless the command is meant to delete the machine and `--force` is
  /// given. In that case, it only warns.
  private void giveUp(
      String name, String address, String reason, Predicate<String> mayDelete, boolean force)
      throws IOException {
    if (!force || !mayDelete.test(name)) {
      throw new IOException(
          "The machine of %s (%s) %s%s"
              .formatted(
                  name,
                  address,
                  reason,
                  mayDelete.test(name)
                      ? ". Or delete the machine in the cloud's console, and add --force"
                      : ""));
    }
    steps.dialog.report(
        "warning: if the machine of %s (%s) still exists, delete it in the cloud's console"
            .formatted(name, address));
  }

  /// Shows the plan and asks the user to approve it.
  ///
  /// @param notes additional lines to show
  /// @throws PlanDeclinedException unless the user agrees
  public void approve(List<String> notes) throws IOException {
    if (plan.changes().isEmpty()) {
      return;
    }
    List<String> lines = new ArrayList<>(plan.changes());
    lines.addFirst("Terraform will:");
    lost.stream()
        .filter(names::contains)
        .forEach(
            name ->
                lines.add(
                    "%s gets a new machine. %s"
                        .formatted(
                            name,
                            lost.size() < knownMachines.size()
                                ? "It will copy the data from the other instances."
                                : "The data on the old machine is lost, unless you have a backup.")));
    lines.addAll(notes);
    if (names.stream().anyMatch(name -> !hadMachine(name))) {
      lines.add("Then the manager installs the broker on the new machines.");
      lines.add(
          "Your cloud provider charges for machines until you remove them or destroy the group.");
    }
    if (steps.isDry) {
      lines.forEach(steps.dialog::report);
      return;
    }
    lines.add("The whole plan is in " + terraform.output("plan"));
    lines.forEach(steps::log);
    if (!steps.dialog.approves(lines)) {
      throw new PlanDeclinedException();
    }
  }

  private Path configuration() {
    return folder.resolve("main.tf.json");
  }

  private boolean isReachable(String name) {
    try (Host host = CloudMachines.host(files, group, name, steps.environment, () -> null)) {
      return host.run(new Script("true", null, Programs.SHORT_TIMEOUT), false, _ -> {}).code() == 0;
    } catch (IOException e) {
      steps.log(name + ": " + e.getMessage());
      return false;
    }
  }

  private void writeConfiguration(List<String> machines) throws IOException {
    Group.Terraform settings =
        Objects.requireNonNullElse(group.terraform(), new Group.Terraform(null, null));
    Home.createPrivate(folder);
    Path module = settings.module() == null ? scaleway() : Path.of(settings.module());
    if (!Files.isDirectory(module)) {
      throw new IOException(
          "The module %s is not a folder; correct terraform.module in %s"
              .formatted(module, files.file()));
    }
    ObjectNode call =
        settings.variables() == null
            ? Json.MAPPER.createObjectNode()
            : settings.variables().deepCopy();
    // Use a relative path. With an absolute path, Terraform would copy the module, which breaks the
    // paths inside it.
    String source = folder.toRealPath().relativize(module.toRealPath()).toString();
    call.put("source", source.startsWith("../") ? source : "./" + source)
        .put("group", files.name())
        .put("ssh_public_key", publicKey());
    machines.forEach(call.putArray("names")::add);
    if (settings.module() == null && group.dashboard() != Group.Dashboard.HTTPS) {
      call.remove(Group.DASHBOARD_FROM);
    }
    if (settings.module() == null
        && !call.has("client_ports")
        && group.instances().stream()
            .allMatch(instance -> group.hasTls(instance) && !group.hasPlain(instance))) {
      call.putArray("client_ports").add(Instance.Ports.MQTT_TLS).add(Instance.Ports.WEBSOCKET_TLS);
    }
    PrivateFile.replace(
        configuration(),
        """
        {"//": "Written by relais manager. Put your own additions into other files.",
        "module": {"machines": %s},
        "output": {"instances": {"value": "${module.machines.instances}"}}}
        """
            .formatted(call.toPrettyString().replaceAll("([$%])[{]", "$1$1{")));
  }

  /// Returns the folder with this broker's copy of the Terraform module for Scaleway. Each managed
  /// broker keeps its own copy, so that the module in a newer version of the manager does not
  /// change existing machines.
  private Path scaleway() throws IOException {
    Path file = Home.createPrivate(folder.resolve("scaleway")).resolve("main.tf");
    if (!Files.exists(file)) {
      PrivateFile.replace(file, Script.of(Map.of(), "scaleway/main.tf"));
    }
    Scaleway.requireNewProvider(file);
    if (group.dashboard() == Group.Dashboard.HTTPS) {
      Scaleway.requireDashboardRule(file);
    }
    Scaleway.requireCredentials(steps.environment.environment());
    return requireNonNull(file.getParent());
  }

  private String publicKey() throws IOException {
    String key = CloudMachines.sshKey(files).toString();
    if (!Files.exists(CloudMachines.sshKey(files))) {
      if (!knownMachines.isEmpty()) {
        throw new IOException(
            "The SSH key of the machines is missing. Restore %s. Or create it with ssh-keygen, run this command again, and restart the machines in the cloud's console"
                .formatted(key));
      }
      Programs.run(
              Programs.SHORT_TIMEOUT,
              "ssh-keygen",
              "-q",
              "-t",
              "ed25519",
              "-N",
              "",
              "-C",
              "relais-" + files.name(),
              "-f",
              key)
          .orFail();
      Files.delete(Path.of(key + ".pub"));
    }
    return Programs.run(Programs.SHORT_TIMEOUT, "ssh-keygen", "-y", "-f", key).orFail().strip();
  }

  private void applyPlan() throws IOException {
    if (!steps.isDry) {
      PrivateFile.replace(CloudMachines.file(files), knownMachines.toPrettyString());
    }
    Steps.Action apply =
        () ->
            terraform.run(
                line -> {
                  if (line.startsWith(TerraformPlan.MODULE)) {
                    String progress = "       " + line.replace(TerraformPlan.MODULE, "");
                    steps.log(progress);
                    steps.dialog.report(progress.replaceFirst(" \\[id=[^,]*]$", ""));
                  }
                },
                "apply",
                WAIT_FOR_LOCK,
                PLAN);
    if (!plan.changes().isEmpty()) {
      try {
        steps.step("terraform apply", apply);
      } catch (IOException e) {
        throw new IOException(
            e.getMessage()
                + "\nThe resources that Terraform created still exist, and may cost money. `relais manager"
                + " destroy` deletes them all.",
            e);
      }
    } else if (!steps.isDry) {
      // apply even though no resource changes, because the module's outputs may have changed
      apply.run();
    }
  }

  /// Applies the Terraform plan.
  ///
  /// @return the broker's definition, updated with the addresses of its machines
  public Group apply() throws IOException {
    if (!steps.isDry) {
      writeConfiguration(names);
    }
    applyPlan();
    if (steps.isDry) {
      return group;
    }
    JsonNode output = terraform.json("output", "instances");
    ObjectNode machines = Json.MAPPER.createObjectNode();
    names.forEach(name -> machines.set(name, output.path(name)));
    try {
      Group located =
          group.withInstances(
              group.instances().stream()
                  .map(
                      instance ->
                          machines.has(instance.name())
                              ? withMachine(machines.path(instance.name()), instance)
                              : instance)
                  .toList());
      PrivateFile.replace(CloudMachines.file(files), machines.toPrettyString());
      return located;
    } catch (InvalidInputException e) {
      throw new IOException("The module's 'instances' output is invalid: " + e.getMessage(), e);
    }
  }

  private static Instance withMachine(JsonNode machine, Instance instance) {
    for (String field : List.of("id", "host", "address")) {
      Group.require(
          !machine.path(field).asString("").isEmpty(),
          "it has no " + field + " for " + instance.name());
    }
    return new Instance(
        instance.name(),
        machine.path("host").asString(),
        machine.path("address").asString(),
        machine.hasNonNull("cluster_address") ? machine.path("cluster_address").asString("") : null,
        instance.ports(),
        instance.settings());
  }

  /// Waits until a new machine is reachable over SSH and has finished its setup.
  public void awaitBoot(Installation node, Duration timeout) throws IOException {
    Path booted =
        files
            .folder()
            .resolve(
                "booted-"
                    + ShortHash.of(CloudMachines.id(CloudMachines.read(files).path(node.name()))));
    if (Files.exists(booted)) {
      return;
    }
    steps.step(
        node,
        "wait for the machine",
        () -> {
          // Ignore a timeout, because `callLong` below then fails and reports why the machine does
          // not respond.
          var _ = steps.await(timeout, () -> isReachable(node.name()));
          node.callLong(
              null, "await_boot", Objects.requireNonNullElse(node.instance.clusterAddress(), ""));
          Home.touch(booted);
        });
  }
}
