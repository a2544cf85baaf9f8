package io.relais.manager.installation;

import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.secrets.Certificates;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// What the files on a host say about the node's cluster. They can be read while no node is up.
///
/// @param roster the members in the node's data, or null if it has no readable `membership` file
/// @param configured the members in the node's configuration
/// @param authorities the CA certificates that the node trusts
/// @param identity the certificate that the node presents to other nodes, if it has one
/// @param presented the certificates that the manager has issued to the node for devices and
///   browsers
public record ClusterFiles(
    @Nullable Roster roster,
    List<Member> configured,
    List<String> authorities,
    List<String> identity,
    List<String> presented) {
  static final ClusterFiles NONE =
      new ClusterFiles(null, List.of(), List.of(), List.of(), List.of());

  private static final Pattern VERSION = Pattern.compile("(\\d{1,18})( \\d+)?");
  private static final Pattern SEAT = Pattern.compile("(\\S+) (\\S+) (\\d{1,5}) (\\d+)( \\S+)?");
  private static final Pattern PEER = Pattern.compile("\\[?(.+?)]?:(\\d{1,5})");

  /// A member and the address of its cluster port.
  public record Member(String name, String host, int port) {
    public String peer() {
      return Instance.joined(host, port);
    }

    /// Whether the instance has this member's name and address.
    public boolean is(Instance instance) {
      return name.equals(instance.name())
          && port == instance.ports().cluster()
          && normalized(host).equals(normalized(instance.peerHost()));
    }

    private static String normalized(String host) {
      try {
        return InetAddress.ofLiteral(host).getHostAddress();
      } catch (IllegalArgumentException isAName) {
        return host.toLowerCase(Locale.ROOT);
      }
    }
  }

  /// The contents of a node's `membership` file.
  ///
  /// @param node the node that the data belongs to
  /// @param version increases with each change of the members of this cluster
  /// @param joinedAt for each member, the version at which it was added. It distinguishes a member
  ///   from an earlier member of the same name
  public record Roster(
      String cluster,
      String node,
      boolean isRemoved,
      long version,
      List<Member> members,
      Map<String, String> joinedAt) {}

  /// @param output the lines of the `members` function in `instance.sh`
  public static ClusterFiles parse(ScriptOutput output) {
    return new ClusterFiles(
        roster(output.lines("membership")),
        configured(output.text("configuration")),
        Certificates.split(output.text("authority")),
        Certificates.split(output.text("identity")),
        Certificates.split(output.text("presented")));
  }

  /// Returns the members in the newest roster of each cluster. A stopped node can have an older
  /// one.
  public static List<Member> newestMembers(List<ClusterFiles> all) {
    Map<String, Roster> newest = new TreeMap<>();
    all.stream()
        .map(ClusterFiles::roster)
        .filter(Objects::nonNull)
        .forEach(one -> newest.merge(one.cluster, one, (a, b) -> a.version >= b.version ? a : b));
    return newest.values().stream().flatMap(one -> one.members.stream()).distinct().toList();
  }

  private static @Nullable Roster roster(List<String> file) {
    // One of the node's two copies begins with a checksum.
    List<String> lines =
        file.stream().dropWhile(line -> !line.startsWith("relais cluster 2")).toList();
    Matcher version = VERSION.matcher(lines.size() < 6 ? "" : lines.get(4));
    if (!version.matches()) {
      return null;
    }
    List<Member> members = new ArrayList<>();
    Map<String, String> joinedAt = new TreeMap<>();
    for (String line : lines.subList(5, lines.size())) {
      Matcher seat = SEAT.matcher(line);
      if (!seat.matches()) {
        return null;
      }
      members.add(new Member(seat.group(1), seat.group(2), Integer.parseInt(seat.group(3))));
      joinedAt.put(seat.group(1), seat.group(4));
    }
    return new Roster(
        lines.get(2),
        lines.get(3),
        lines.get(1).equals("REMOVED"),
        Long.parseLong(version.group(1)),
        members,
        joinedAt);
  }

  private static List<Member> configured(String yaml) {
    List<Member> members = new ArrayList<>();
    try {
      GroupFiles.YAML
          .readTree(yaml)
          .at("/cluster/members")
          .forEachEntry(
              (name, address) -> {
                Matcher peer = PEER.matcher(address.asString(""));
                if (peer.matches()) {
                  members.add(new Member(name, peer.group(1), Integer.parseInt(peer.group(2))));
                }
              });
      return members;
    } catch (JacksonException damaged) {
      return List.of(); // `apply` must be able to repair the file
    }
  }
}
