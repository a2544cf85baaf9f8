package io.relais.manager.deployment;

import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Chooses the names, addresses and ports of new instances.
public record NewInstances(GroupFiles files, Steps steps) {
  public Group addTo(Group from, int count, List<String> hosts) throws IOException {
    boolean isLocal = from.provider() == Group.Provider.LOCAL;
    if (from.provider() == Group.Provider.SSH) {
      Group.require(count == 0, "name each machine with --host, like --host admin@10.0.0.1");
    } else {
      Group.require(
          hosts.isEmpty(),
          (isLocal ? "a local group has no hosts" : "Terraform creates the hosts of this group")
              + "; use --instances");
    }
    List<Instance> all = new ArrayList<>(from.instances());
    Set<Integer> taken = isLocal ? localPorts(from) : Set.of();
    String address =
        from.listen() == null || from.listen().matches("[0.:]+") ? "127.0.0.1" : from.listen();
    for (int i = 0; i < count; i++) {
      all.add(
          isLocal
              ? new Instance(nextName(all), null, address, null, Instance.Ports.free(taken), null)
              : new Instance(nextName(all), null, "", null, Instance.Ports.DEFAULTS, null));
    }
    for (String host : hosts) {
      Instance.requireHost(host);
      if (from.instances().stream().noneMatch(instance -> host.equals(instance.host()))) {
        all.add(
            new Instance(
                nextName(all),
                host,
                steps.environment.hostName(host, from.sshOptions()),
                null,
                Instance.Ports.DEFAULTS,
                null));
      }
    }
    return from.withInstances(all);
  }

  /// Adds an instance for each host. The new instances get the ports and settings of the lost ones,
  /// in the order of the group's file.
  ///
  /// @param lost the names, hosts or addresses of the lost instances
  public Group addInPlaceOf(Group from, List<String> lost, List<String> hosts) throws IOException {
    List<Instance> all = new ArrayList<>(addTo(from, 0, hosts).instances());
    Iterator<Instance> models =
        from.instances().stream().filter(instance -> Survivors.isNamed(instance, lost)).iterator();
    for (int i = from.instances().size(); i < all.size() && models.hasNext(); i++) {
      Instance added = all.get(i);
      Instance model = models.next();
      all.set(
          i,
          new Instance(
              added.name(), added.host(), added.address(), null, model.ports(), model.settings()));
    }
    return from.withInstances(all);
  }

  /// Returns the next unused name. The names of lost instances are not reused, so that a lost host
  /// that comes back is not mistaken for a new instance.
  private String nextName(List<Instance> all) throws IOException {
    String prefix = files.name() + "-";
    return prefix
        + (1
            + Stream.concat(all.stream(), files.lostInstances().stream())
                .map(Instance::name)
                .filter(name -> name.matches(prefix + "\\d{1,6}"))
                .mapToInt(name -> Integer.parseInt(name.substring(prefix.length())))
                .max()
                .orElse(0));
  }

  /// Returns the ports of all managed brokers on this machine, including those that are not
  /// running.
  private Set<Integer> localPorts(Group thisGroup) throws IOException {
    Set<Integer> taken = new HashSet<>();
    thisGroup.instances().forEach(instance -> taken.addAll(instance.ports().all()));
    for (GroupFiles other : files.home().groups()) {
      try {
        Group group = other.equals(files) ? thisGroup : other.read();
        if (group.provider() == Group.Provider.LOCAL) {
          group.instances().forEach(instance -> taken.addAll(instance.ports().all()));
        }
      } catch (IOException e) {
        steps.dialog.report("warning: " + e.getMessage());
      }
    }
    return taken;
  }
}
