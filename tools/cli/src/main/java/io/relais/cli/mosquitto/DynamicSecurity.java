package io.relais.cli.mosquitto;

import io.relais.api.Json;
import io.relais.formats.SavedText;
import io.relais.protocol.Topics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Converts the file of the Dynamic Security plugin into a password file and rules. Each user gets
/// the rules of their roles and groups in the order in which the plugin evaluates them.
///
/// Owner: one import. Limits: a file size of [#BYTES_MAX], and [#STEPS_MAX] role entries for all
/// users together.
final class DynamicSecurity {
  private static final int BYTES_MAX = 16 << 20;
  private static final int STEPS_MAX = 1_000_000;

  /// An ACL entry of a role.
  private record Permission(String filter, boolean allows) {}

  private final Line named;
  private final Report report;
  private final JsonNode root;
  private final Map<String, JsonNode> roles = new HashMap<>();
  private final Map<String, JsonNode> groups = new HashMap<>();
  private final Map<String, List<JsonNode>> memberships = new HashMap<>(); // keyed by user name
  private final Set<AccessRule> rules = new LinkedHashSet<>();
  private final List<String> users = new ArrayList<>();
  private int steps;

  /// @param named the line that names the file
  DynamicSecurity(Line named, Report report) throws IOException {
    this.named = named;
    this.report = report;
    try {
      root = Json.MAPPER.readTree(SavedText.lenient(named.namedFile(BYTES_MAX)));
      if (!root.isObject()) {
        throw named.error(named.path() + " does not contain a JSON object");
      }
      convert();
    } catch (JacksonException e) { // do not pass on its message, which quotes the file's content
      throw named.error(
          "%s is not the JSON that the plugin writes%s"
              .formatted(
                  named.path(),
                  e.getLocation() == null ? "" : "; see line " + e.getLocation().getLineNr()));
    }
  }

  List<AccessRule> rules() {
    return List.copyOf(rules);
  }

  String passwordFile() {
    return String.join("\n", users);
  }

  /// Whether a client may subscribe to topics whose messages it is not allowed to receive.
  boolean holdsBack() {
    return !isDefault("publishClientReceive");
  }

  private void convert() throws IOException {
    root.path("roles").forEach(role -> roles.putIfAbsent(text(role, "rolename"), role));
    for (JsonNode group : root.path("groups")) {
      groups.putIfAbsent(text(group, "groupname"), group);
      for (JsonNode member : group.path("clients")) {
        JsonNode membership =
            Json.MAPPER
                .createObjectNode()
                .put("groupname", text(group, "groupname"))
                .put("priority", priority(member, -1));
        memberships
            .computeIfAbsent(text(member, "username"), _ -> new ArrayList<>())
            .add(membership);
      }
    }
    for (JsonNode client : root.path("clients")) {
      add(client);
    }
    addRules(AccessRule.ANONYMOUS, rolesOf(groups.get(text(root, "anonymousGroup"))));
  }

  private void add(JsonNode client) throws IOException {
    String name = text(client, "username");
    if (name.isEmpty() || client.path("disabled").asBoolean(false)) {
      return;
    }
    String hash = hash(client);
    if (name.contains(":")
        || name.startsWith("#")
        || !name.equals(name.strip())
        || !Topics.isPortable(name)) {
      report.leaveOut(
          named, "has the user '%s', whose name is not valid in a password file".formatted(name));
    } else if (hash != null) {
      users.add(name + ":" + hash);
    }
    String clientId = text(client, "clientid");
    if (clientId.matches("(?s).*(\\*|%[uc]).*")) {
      report.leaveOut(
          named,
          "ties '%s' to a client ID with * or %%, so this user cannot connect".formatted(name));
    } else if (!clientId.isEmpty()) {
      rules.add(new AccessRule(true, "connect", null, name, clientId));
    }
    if (!clientId.isEmpty()) {
      rules.add(new AccessRule(false, "connect", null, name, null));
    }
    List<JsonNode> all = new ArrayList<>(rolesOf(client));
    Stream<JsonNode> joined =
        Stream.concat(
            memberships.getOrDefault(name, List.of()).stream(),
            client.path("groups").valueStream());
    for (String group : ranked(joined, "groupname")) {
      all.addAll(rolesOf(groups.get(group)));
    }
    addRules(name, all);
  }

  /// Returns the user's password hash in the format of `mosquitto_passwd`, or null if the user has
  /// no password.
  private static @Nullable String hash(JsonNode client) {
    String hash =
        client.has("encoded_password")
            ? text(client, "encoded_password")
            : "$7$%s$%s$%s"
                .formatted(
                    text(client, "iterations"), text(client, "salt"), text(client, "password"));
    return hash.matches("[!-~]+") && !hash.endsWith("$") ? hash : null;
  }

  private List<JsonNode> rolesOf(@Nullable JsonNode owner) throws IOException {
    if (owner == null) {
      return List.of();
    }
    count(owner.path("roles").size());
    return ranked(owner.path("roles").valueStream(), "rolename").stream()
        .filter(roles::containsKey)
        .map(roles::get)
        .toList();
  }

  /// Returns the names in a list of role or group references, sorted by descending priority and
  /// then by name.
  private static List<String> ranked(Stream<JsonNode> references, String name) {
    return references
        .sorted(
            Comparator.<JsonNode>comparingInt(reference -> priority(reference, -1))
                .reversed()
                .thenComparing(reference -> text(reference, name)))
        .map(reference -> text(reference, name))
        .distinct()
        .toList();
  }

  /// Adds a user's publish and subscribe rules. The plugin has separate permissions for subscribing
  /// to a filter and for receiving a topic, and delivers a message only if both allow it. Relais
  /// has only the `subscribe` action, so each allowed filter is intersected with the topics that
  /// the user may receive.
  private void addRules(String user, List<JsonNode> ownRoles) throws IOException {
    List<AccessRule> sending = new ArrayList<>();
    for (Permission send : permissions(ownRoles, "publishClientSend", "publishClientSend")) {
      sending.add(new AccessRule(send.allows, "publish", send.filter, user, null));
    }
    addUpToLastAllowed(sending);

    List<Permission> receiving =
        permissions(ownRoles, "publishClientReceive", "publishClientReceive");
    List<AccessRule> reading = new ArrayList<>();
    for (Permission subscribe :
        permissions(ownRoles, "subscribe", "subscribeLiteral", "subscribePattern")) {
      count(receiving.size());
      boolean isDecided = false;
      for (Permission receive : subscribe.allows ? receiving : List.<Permission>of()) {
        String both = intersection(subscribe.filter, receive);
        if (both != null && !isDecided) {
          reading.add(new AccessRule(receive.allows, "subscribe", both, user, null));
          isDecided = both.equals(subscribe.filter);
        }
      }
      if (!isDecided && (!subscribe.allows || !holdsBack())) {
        reading.add(new AccessRule(subscribe.allows, "subscribe", subscribe.filter, user, null));
      }
    }
    addUpToLastAllowed(reading);
  }

  /// Adds rules, omitting trailing deny rules, because anything that no rule allows is denied
  /// anyway.
  private void addUpToLastAllowed(List<AccessRule> newRules) {
    while (!newRules.isEmpty() && !newRules.getLast().allows()) {
      newRules.removeLast();
    }
    rules.addAll(newRules);
  }

  /// Returns the ACL entries of the given types from a user's roles, in the order in which the
  /// plugin evaluates them.
  ///
  /// @param fallback the key in the file's `defaultACLAccess` section that applies if no entry
  ///   matches. If that default allows publishing or subscribing, entries that allow `#` and
  ///   `$SYS/#` are appended
  private List<Permission> permissions(List<JsonNode> ownRoles, String fallback, String... types)
      throws IOException {
    List<Permission> all = new ArrayList<>();
    for (JsonNode role : ownRoles) {
      count(role.path("acls").size() + 1);
      for (String type : types) {
        List<JsonNode> entries =
            role.path("acls")
                .valueStream()
                .filter(entry -> text(entry, "acltype").equalsIgnoreCase(type))
                .sorted(Comparator.<JsonNode>comparingInt(entry -> priority(entry, 0)).reversed())
                .toList();
        for (JsonNode entry : entries) {
          addPermission(text(role, "rolename"), type, entry, all);
        }
      }
    }
    if (isDefault(fallback) && !fallback.equals("publishClientReceive")) {
      all.add(new Permission("#", true));
      all.add(new Permission("$SYS/#", true));
    }
    return all;
  }

  private void addPermission(String role, String type, JsonNode entry, List<Permission> to)
      throws IOException {
    // The plugin checks a shared subscription with its `$share/NAME/` prefix, but Relais checks the
    // filter alone. So remove the prefix from entries that allow subscribing.
    String filter = text(entry, "topic");
    boolean allows = entry.path("allow").isBoolean() && entry.path("allow").booleanValue();
    if (type.startsWith("subscribe") && allows) {
      filter = filter.replaceFirst("^\\$share/[^/]+/", "");
    }
    if (Topics.problemWithFilter(filter) != null) {
      throw named.error(
          "has '%s' in the role %s, which is not a valid topic filter".formatted(filter, role));
    }
    // Only mosquitto 2.1 and later substitute %u and %c. These versions also write a `changeIndex`
    // field to the plugin's JSON file. So if that field is missing, the placeholders are plain
    // text.
    boolean isLiteral = AccessRule.hasPlaceholder(filter) && !root.has("changeIndex");
    if (filter.startsWith("$CONTROL") || AccessRule.isVoid(filter)) {
      return;
    }
    if (type.equals("subscribeLiteral") && !allows && Topics.problemWithName(filter) != null) {
      report.note(
          named,
          "denies the filter %s in the role %s. Relais cannot refuse a filter whose topics a client may read"
              .formatted(filter, role));
    } else if (isLiteral) {
      report.note(
          named,
          "has %s in the role %s, which is %s: in mosquitto 2.0, %%u and %%c are plain text there"
              .formatted(filter, role, allows ? "left out" : "denied for any name"));
      if (!allows) {
        to.add(new Permission(AccessRule.withoutPlaceholders(filter), false));
      }
    } else {
      to.add(new Permission(filter, allows));
      if (type.equals("subscribePattern")
          && filter.equals("#")) { // in the plugin, `#` also covers $SYS
        to.add(new Permission("$SYS/#", allows));
      }
    }
  }

  /// Returns the filter for the topics that both filters match, or null if there are none. If the
  /// result depends on a client's user name or ID, errs on the side of denying.
  private static @Nullable String intersection(String filter, Permission with) {
    List<String> ours = List.of(filter.split("/", -1));
    List<String> theirs = List.of(with.filter.split("/", -1));
    if (filter.startsWith("$") != with.filter.startsWith("$")) {
      return null;
    }
    List<String> both = new ArrayList<>();
    for (int i = 0; i < ours.size() || i < theirs.size(); i++) {
      String level = i < ours.size() ? ours.get(i) : null;
      String otherLevel = i < theirs.size() ? theirs.get(i) : null;
      if ("#".equals(level) || "#".equals(otherLevel)) {
        List<String> longer = "#".equals(level) ? theirs : ours;
        both.addAll(longer.subList(i, longer.size()));
        break;
      }
      if (level == null || otherLevel == null) {
        return null;
      }
      boolean mayBeSame = AccessRule.hasPlaceholder(level) || AccessRule.hasPlaceholder(otherLevel);
      if (otherLevel.equals("+") || level.equals(otherLevel)) {
        both.add(level);
      } else if (level.equals("+") || mayBeSame && !with.allows) {
        both.add(otherLevel);
      } else {
        return null;
      }
    }
    return String.join("/", both);
  }

  private boolean isDefault(String type) {
    JsonNode given = root.path("defaultACLAccess").path(type);
    return given.isBoolean() && given.booleanValue();
  }

  private void count(int more) throws IOException {
    steps += more;
    if (steps > STEPS_MAX) {
      throw named.error(
          "gives its users more than 1,000,000 role entries, which is too many for a configuration");
    }
  }

  private static int priority(JsonNode of, int fallback) {
    return of.path("priority").asInt(fallback);
  }

  private static String text(JsonNode of, String field) {
    return of.path(field).isNull() ? "" : of.path(field).asString("");
  }
}
