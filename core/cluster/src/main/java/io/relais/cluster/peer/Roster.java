package io.relais.cluster.peer;

import io.relais.storage.ClusterFormats;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The list of a cluster's members. Each change goes through the replicated log and gets the next
/// version number. So the list with the higher version is always the valid one, no matter which
/// node sent it.
///
/// @param version 0 for the initial list, which has the nodes that created the cluster
/// @param format the version of the data format that all members write, see [ClusterFormats]
public record Roster(long version, int format, Map<String, Seat> seats) {
  /// One node in the cluster's member list.
  ///
  /// @param address the address at which other nodes reach the member. It is resolved for each
  ///   connection
  /// @param since the version of the list that added the member. It distinguishes the member from
  ///   an earlier one with the same name
  /// @param votes false for a member that has the data and serves clients, but never counts towards
  ///   a majority
  public record Seat(InetSocketAddress address, long since, boolean votes) {
    public boolean isAt(InetSocketAddress other) {
      return written(address).equals(written(other));
    }
  }

  private static final String NON_VOTING = "non-voting";

  public Roster {
    seats = Collections.unmodifiableMap(new TreeMap<>(seats));
  }

  /// Whether the cluster has lost its majority because too many voters have no data. All other
  /// voters are assumed to have data.
  ///
  /// @param empty the members that have no data
  public boolean isLostWith(Collection<String> empty) {
    return 2 * voters().stream().filter(voter -> !empty.contains(voter)).count() <= voters().size();
  }

  /// Creates the initial member list from the configured nodes. It uses the oldest data format, so
  /// that a node without data can talk to any cluster.
  public static Roster ofFounders(Map<String, InetSocketAddress> addresses) {
    Map<String, Seat> seats = new TreeMap<>();
    addresses.forEach((name, at) -> seats.put(name, new Seat(at, 0, true)));
    return new Roster(0, ClusterFormats.OWN.oldest(), seats);
  }

  public Set<String> names() {
    return seats.keySet();
  }

  /// Returns the members that vote once they have copied the data.
  public Set<String> voters() {
    return names().stream().filter(this::votes).collect(Collectors.toUnmodifiableSet());
  }

  public boolean votes(String node) {
    Seat seat = seats.get(node);
    return seat != null && seat.votes;
  }

  public boolean has(String node) {
    return seats.containsKey(node);
  }

  public Map<String, InetSocketAddress> addresses() {
    Map<String, InetSocketAddress> addresses = new TreeMap<>();
    seats.forEach((name, seat) -> addresses.put(name, seat.address));
    return addresses;
  }

  public Roster with(String node, InetSocketAddress address, boolean votes) {
    Map<String, Seat> next = new TreeMap<>(seats);
    next.put(node, new Seat(address, version + 1, votes));
    return new Roster(version + 1, format, next);
  }

  /// Returns the next version of the member list, in which the given node has a new address.
  public Roster withMoved(String node, InetSocketAddress address) {
    Map<String, Seat> next = new TreeMap<>(seats);
    next.computeIfPresent(node, (unused, seat) -> new Seat(address, seat.since, seat.votes));
    return new Roster(version + 1, format, next);
  }

  public Roster without(String node) {
    Map<String, Seat> next = new TreeMap<>(seats);
    next.remove(node);
    return new Roster(version + 1, format, next);
  }

  public Roster withFormat(int newer) {
    return new Roster(version + 1, newer, seats);
  }

  /// Encodes the member list for files, the log and other nodes. The first line has the list's
  /// version and the cluster's data format, and each further line describes a member.
  public String encode() {
    var text = new StringBuilder().append(version).append(format == 1 ? "" : " " + format);
    seats.forEach(
        (name, seat) ->
            text.append('\n')
                .append(name)
                .append(' ')
                .append(seat.address.getHostString())
                .append(' ')
                .append(seat.address.getPort())
                .append(' ')
                .append(seat.since)
                .append(seat.votes ? "" : " " + NON_VOTING));
    return text.toString();
  }

  /// @throws IllegalArgumentException if the string was not produced by [#encode]
  public static Roster decode(String text) {
    String[] lines = text.split("\n", -1);
    Map<String, Seat> seats = new TreeMap<>();
    for (int i = 1; i < lines.length; i++) {
      String[] words = lines[i].split(" ", -1);
      boolean votes = words.length == 4;
      if (!votes && (words.length != 5 || !words[4].equals(NON_VOTING))) {
        throw new IllegalArgumentException("'" + lines[i] + "' does not describe a member");
      }
      var address = InetSocketAddress.createUnresolved(words[1], Integer.parseInt(words[2]));
      seats.put(words[0], new Seat(address, Long.parseLong(words[3]), votes));
    }
    String[] head = lines[0].split(" ", 2);
    return new Roster(
        Long.parseLong(head[0]), head.length == 1 ? 1 : Integer.parseInt(head[1]), seats);
  }

  /// Formats an address as `HOST:PORT` or `[IPV6]:PORT`.
  public static String written(InetSocketAddress at) {
    String host = at.getHostString();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + at.getPort();
  }

  /// Returns the members in the syntax of `cluster.members`.
  @Override
  public String toString() {
    List<String> all = new ArrayList<>();
    seats.forEach((name, seat) -> all.add(name + "=" + written(seat.address)));
    return String.join(", ", all);
  }
}
