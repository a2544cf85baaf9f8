package io.relais.cli.mosquitto;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts mosquitto's authentication and authorization settings for each listener.
///
/// Owner: one import. Limits: [#RULE_CHARS_MAX].
final class Access {
  /// The maximum total size of the rules, because a node does not read a larger configuration. Each
  /// rule repeats its user's name, so a small ACL file could produce a huge configuration.
  private static final int RULE_CHARS_MAX = 1 << 20;

  /// The users and access rules of a listener.
  ///
  /// @param users the password file, or null if passwords are not checked
  /// @param rules the access rules, or null if everything is allowed
  /// @param narrows whether mosquitto accepts a subscription to a filter like `#` and withholds the
  ///   messages that the client may not read. In Relais, this needs `wide-filters: narrow`
  private record Guard(@Nullable Path users, @Nullable List<AccessRule> rules, boolean narrows) {}

  private final Report report;
  private final String idPrefix;
  private final Map<Path, List<AccessRule>> aclFiles = new HashMap<>();
  private final Map<Path, Guard> plugins = new HashMap<>();
  private final Map<ListenerSection, Guard> guards = new LinkedHashMap<>();
  private final Map<ListenerSection, Map<String, Object>> entries = new HashMap<>();

  private final Set<String> names = new HashSet<>();

  /// @param idPrefix the prefix that all client IDs must begin with
  Access(Report report, String idPrefix) {
    this.idPrefix = idPrefix;
    this.report = report;
  }

  /// @param entry the listener's entry in `listeners`, to which [#addTo] adds settings
  void add(ListenerSection listener, Map<String, Object> entry) throws IOException {
    if (!idPrefix.isEmpty() && entry.containsKey("use-username-as-client-id")) {
      report.note(
          requireNonNull(listener.option("use_username_as_clientid")),
          "is applied before clientid_prefixes in Relais, so the user names must have that prefix");
    }
    Line plugin = listener.dynamicSecurity();
    Guard guard = plugin == null ? ofFiles(listener) : ofPlugin(plugin);
    guards.put(
        listener,
        listener.namesUsersByCertificate() ? new Guard(null, guard.rules, guard.narrows) : guard);
    entries.put(listener, entry);
    // Give a listener with `bind-interface` an explicit name, because another listener may have the
    // same address.
    if (entry.containsKey("bind-interface")) {
      var _ = name(listener);
    }
  }

  private Guard ofFiles(ListenerSection listener) throws IOException {
    Line passwords = listener.option("password_file");
    Line acl = listener.option("acl_file");
    if (acl != null && !aclFiles.containsKey(acl.path())) {
      aclFiles.put(acl.path(), withSystemTopicsDenied(AccessFile.rules(acl, report)));
    }
    List<AccessRule> rules = acl == null ? null : aclFiles.get(acl.path());
    if (acl != null
        && rules != null
        && passwords == null
        && !listener.namesUsersByCertificate()
        && rules.stream().anyMatch(Access::needsName)) {
      report.note(
          acl,
          "names users, but no password_file checks them. mosquitto accepts any name; in Relais, such"
              + " clients are anonymous until you add users");
    }
    return new Guard(passwords == null ? null : passwords.path(), rules, true);
  }

  private static boolean needsName(AccessRule rule) {
    return rule.username() == null
        ? String.valueOf(rule.filter()).contains("%u")
        : !rule.username().isEmpty();
  }

  private Guard ofPlugin(Line file) throws IOException {
    Guard known = plugins.get(file.path());
    if (known == null) {
      var plugin = new DynamicSecurity(file, report);
      String name =
          "dynamic-security" + (plugins.isEmpty() ? "" : "-" + (plugins.size() + 1)) + ".passwords";
      known =
          new Guard(
              report.file(name, plugin.passwordFile(), file, "its users"),
              withSystemTopicsDenied(plugin.rules()),
              plugin.holdsBack());
      report.note(
          file,
          "was converted to rules for each user. Relais has no $CONTROL topics: manage users with"
              + " `relais passwd` or the dashboard");
      plugins.put(file.path(), known);
    }
    return known;
  }

  /// Appends rules that deny subscriptions to `$SYS` and `$events`, unless everybody may read them.
  /// Without such rules, Relais lets clients on its own machine read these topics.
  private static List<AccessRule> withSystemTopicsDenied(List<AccessRule> rules) {
    List<AccessRule> all = new ArrayList<>(rules);
    for (String filter : List.of("$SYS/#", "$events/#")) {
      if (!rules.contains(AccessRule.allow("subscribe", filter))
          && !rules.contains(AccessRule.allow("all", filter))) {
        all.add(AccessRule.deny("subscribe", filter));
      }
    }
    return all;
  }

  /// Adds the `authentication` and `authorization` sections if they are needed.
  void addTo(Map<String, Object> configuration, Path source) throws IOException {
    Path shared =
        guards.values().stream()
            .map(Guard::users)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    guards.forEach(
        (listener, guard) -> {
          if (guard.users == null && (shared != null || listener.namesUsersByCertificate())) {
            entry(listener).put("user-sources", List.of());
          } else if (guard.users != null && !guard.users.equals(shared)) {
            entry(listener).put("password-file", guard.users);
          }
        });
    if (shared != null) {
      configuration.put("authentication", Map.of("password-file", shared));
    }
    Map<String, Object> authorization = new LinkedHashMap<>();
    if (guards.values().stream().anyMatch(Guard::narrows)) {
      authorization.put("wide-filters", "narrow");
    }
    if (guards.values().stream().anyMatch(guard -> guard.rules != null)) {
      authorization.put("rules", rules(source));
    } else {
      report.note(
          source,
          "mosquitto lets everybody read $SYS; in Relais, it is readable only from this machine, or"
              + " where a rule allows it");
    }
    if (!idPrefix.isEmpty()) {
      authorization.putIfAbsent("rules", List.of(lastConnectRule()));
    }
    addTenants(configuration);
    if (!authorization.isEmpty()) {
      configuration.put("authorization", authorization);
    }
  }

  private List<Map<String, Object>> rules(Path source) throws IOException {
    boolean areSame = guards.values().stream().map(Guard::rules).distinct().count() == 1;
    List<Map<String, Object>> all = new ArrayList<>();
    long chars = 0;
    for (Map.Entry<ListenerSection, Guard> guardEntry : guards.entrySet()) {
      String name = areSame ? null : name(guardEntry.getKey());
      List<AccessRule> rules = guardEntry.getValue().rules;
      if (rules == null) {
        rules = List.of(AccessRule.allow("all", "#"), AccessRule.allow("all", "$SYS/#"));
        report.note(
            source,
            "the listener %s may use $SYS and all topics that do not begin with $; add a rule for other $ topics"
                .formatted(name));
      }
      for (AccessRule rule : rules) {
        chars += rule.chars();
        if (chars > RULE_CHARS_MAX) {
          throw new IOException(
              source
                  + ": the access rules would exceed 1 MiB, which is too large for a configuration; use"
                  + " pattern lines with %u instead of lines for each user");
        }
        boolean evadesPrefix =
            rule.allows()
                && rule.action().equals("connect")
                && !requireNonNullElse(rule.clientId(), "").startsWith(idPrefix);
        if (!evadesPrefix) {
          all.add(rule.entry(name));
        }
      }
      if (areSame) {
        break;
      }
    }
    if (!idPrefix.isEmpty()
        || all.stream().anyMatch(rule -> "connect".equals(rule.get("action")))) {
      all.add(lastConnectRule());
    }
    return all;
  }

  private String name(ListenerSection listener) {
    if (entry(listener).get("name") instanceof String given) {
      return given;
    }
    String name = listener.name();
    for (int number = 2; !names.add(name); number++) {
      name = listener.name() + "-" + number;
    }
    entry(listener).put("name", name);
    return name;
  }

  private Map<String, Object> entry(ListenerSection listener) {
    return Objects.requireNonNull(entries.get(listener));
  }

  private Map<String, Object> lastConnectRule() {
    return new AccessRule(true, "connect", null, null, idPrefix.isEmpty() ? null : idPrefix + "*")
        .entry(null);
  }

  private void addTenants(Map<String, Object> configuration) {
    Map<String, List<String>> byMountPoint = new LinkedHashMap<>();
    for (ListenerSection listener : guards.keySet()) {
      Line line = listener.option("mount_point");
      if (line != null) {
        byMountPoint.computeIfAbsent(line.value(), _ -> new ArrayList<>()).add(name(listener));
        entry(listener).put("tenants-only", true);
        report.note(
            line,
            "was converted to a tenant. Unlike in mosquitto, it has its own client ID namespace, and its"
                + " topics that begin with $ are under $tenant/");
      }
    }
    Map<String, Object> tenants = new LinkedHashMap<>();
    byMountPoint.forEach(
        (prefix, listeners) ->
            tenants.put(
                listeners.getFirst(),
                new TreeMap<>(Map.of("mount-point", prefix, "listeners", listeners))));
    if (!tenants.isEmpty()) {
      configuration.put("tenants", tenants);
    }
  }
}
