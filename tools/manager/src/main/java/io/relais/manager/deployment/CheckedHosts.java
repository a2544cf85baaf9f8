package io.relais.manager.deployment;

import io.relais.manager.group.Instance;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The result of a [HostCheck]. A command may change only the hosts in `own`.
///
/// @param own the instances whose hosts have responded, and are theirs or free
/// @param absent the instances whose hosts are unreachable or lost, with the reason
/// @param refused the instances whose hosts have responded, but are the wrong hosts, with the
///   reason
/// @param formerMembers the instances whose hosts have a node that the cluster has removed in the
///   meantime, as after `remove --force`. Such a node can only join again without its data
/// @param givenUp the members that the group lacks, and that the user has declared lost
/// @param isFolderCurrent false if the check has warned about the group's folder
public record CheckedHosts(
    List<Installation> own,
    Map<Installation, String> absent,
    Map<Installation, String> refused,
    List<Installation> formerMembers,
    List<Instance> givenUp,
    boolean isFolderCurrent,
    Steps steps) {
  /// Fails if an instance in `needed` is absent or refused, and warns about the other instances.
  ///
  /// @param advice what to append to the error of an absent host
  public void require(List<Installation> needed, String advice) throws IOException {
    Stream.concat(absent.entrySet().stream(), refused.entrySet().stream())
        .filter(host -> !needed.contains(host.getKey()))
        .map(host -> host.getKey().name() + " was left unchanged: " + host.getValue())
        .forEach(warning -> steps.dialog.report("warning: " + warning));
    steps.each(
        needed.stream().filter(absent::containsKey).toList(),
        node -> {
          throw new IOException(absent.get(node) + advice);
        });
    Map<Installation, String> wrong = new LinkedHashMap<>(refused);
    wrong.keySet().retainAll(needed);
    requireEmpty(wrong);
  }

  /// Like [#require], for a command that deals with absent hosts itself.
  public void requireNoneRefused() throws WrongCommandException {
    requireEmpty(refused);
  }

  private static void requireEmpty(Map<Installation, String> reasons) throws WrongCommandException {
    if (!reasons.isEmpty()) {
      throw new WrongCommandException(String.join("\n", describe(reasons)));
    }
  }

  public static List<String> describe(Map<Installation, String> reasons) {
    return reasons.entrySet().stream()
        .map(host -> host.getKey().name() + ": " + host.getValue())
        .toList();
  }
}
