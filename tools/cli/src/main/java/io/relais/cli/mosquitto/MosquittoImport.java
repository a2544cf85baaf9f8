package io.relais.cli.mosquitto;

import io.relais.runtime.settings.Spelling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts a mosquitto 2.0 configuration to a Relais configuration. Options that have an
/// equivalent are converted. For every other option, a note gives its location and the reason. The
/// import never grants access that mosquitto denied: in case of doubt, it leaves the listener out.
///
/// Owner: one import. Limits: [#LISTENERS_MAX], and the limits of [Line].
public final class MosquittoImport {
  /// A large value that represents "unlimited".
  static final long MANY = 100_000_000;

  private static final int LISTENERS_MAX = 64;

  private static final Map<String, String> ALIASES =
      Map.of(
          "auth_plugin",
          "plugin",
          "auth_opt_config_file",
          "plugin_opt_config_file",
          "maximum_qos",
          "max_qos",
          "retained_persistence",
          "persistence");

  /// Matches options that may restrict access, including misspelled options and options of later
  /// mosquitto versions.
  private static final Pattern SECURITY_OPTION =
      Pattern.compile(
          "acl|anon|auth|accept|allow|deny|requ|cert|^ca|crl|^key|pass|psk|tls|plugin|proxy|bind|listen|mount|prefix|^use_");

  private final Path file;
  private final Report report;
  private final GeneralOptions general;
  private final ListenerSection defaultListener = new ListenerSection(null);
  private final List<ListenerSection> listeners = new ArrayList<>();
  private final List<BridgeSection> connections = new ArrayList<>();
  private String idPrefix = "";

  private MosquittoImport(Path file, @Nullable Path output) {
    this.file = file;
    this.report = new Report(output);
    this.general = new GeneralOptions(report);
  }

  /// @param file the path of `mosquitto.conf`
  /// @param output the file to which the caller will write the result, or null if the caller prints
  ///   it
  /// @throws IOException if a file cannot be read or a line cannot be parsed. The message names the
  ///   file or line
  public static Imported of(Path file, @Nullable Path output) throws IOException {
    return new MosquittoImport(file, output).run();
  }

  private Imported run() throws IOException {
    assignLines(Line.all(file));
    Map<String, Object> root = new LinkedHashMap<>();
    general.addStoreTo(root);
    var access = new Access(report, idPrefix);
    List<ListenerSection> importedListeners = new ArrayList<>();
    List<Map<String, Object>> entries = new ArrayList<>();
    for (ListenerSection listener : listeners) {
      listener.checkMountPoint(listeners);
      Map<String, Object> entry = listener.convert(report);
      if (entry != null) {
        importedListeners.add(listener);
        entries.add(entry);
        access.add(listener, entry);
      }
    }
    listeners.stream()
        .map(listener -> listener.option("psk_file"))
        .filter(Objects::nonNull)
        .distinct()
        .filter(
            keys ->
                listeners.stream()
                    .noneMatch(
                        listener ->
                            listener.option("psk_hint") != null
                                && keys.equals(listener.option("psk_file"))))
        .forEach(keys -> report.note(keys, "is not needed: only a listener with psk_hint uses it"));
    root.put("listeners", entries);
    root.put("limits", general.limits(importedListeners));
    access.addTo(root, file);
    root.put("mqtt", general.mqtt(importedListeners));
    root.put("log", general.log());
    Map<String, Object> bridges = bridges();
    if (!bridges.isEmpty()) {
      root.put("bridges", bridges);
    }
    return report.with(file, root);
  }

  /// Assigns each line to its listener, its bridge or the general options.
  private void assignLines(List<Line> lines) throws IOException {
    boolean perListener = false;
    for (Line line : lines) {
      perListener |= line.key().equals("per_listener_settings") && line.flag();
    }
    // For each file, the listener to which its next options apply. A file without an entry uses the
    // default listener.
    Map<Path, ListenerSection> current = new HashMap<>();
    // The listener options that have no `listener` line before them in their own file. Each is
    // mapped to the last listener of an earlier file, to which it may have been meant to apply.
    Map<Line, ListenerSection> strays = new LinkedHashMap<>();
    List<Line> shared = new ArrayList<>();
    Map<Line, String> obstacles = new LinkedHashMap<>();
    for (Line line : lines) {
      String key = key(line);
      boolean isAccessOption = ListenerSection.ACCESS_OPTIONS.contains(key);
      if (key.equals("listener")) {
        if (listeners.size() == LISTENERS_MAX) {
          throw line.error("is one too many: Relais supports up to " + LISTENERS_MAX);
        }
        listeners.add(new ListenerSection(line));
        current.put(line.file(), listeners.getLast());
      } else if (key.equals("port") || key.equals("bind_address")) {
        defaultListener.add(key, line);
        current.putIfAbsent(line.file(), defaultListener);
      } else if (isAccessOption && !perListener) {
        shared.add(line);
      } else if (isAccessOption || ListenerSection.OPTIONS.contains(key)) {
        current.getOrDefault(line.file(), defaultListener).add(key, line);
        if (!current.containsKey(line.file()) && !listeners.isEmpty()) {
          strays.put(line, listeners.getLast());
        }
      } else if (key.equals("connection")) {
        connections.add(new BridgeSection(line, report));
      } else if (BridgeSection.has(key) && !connections.isEmpty()) {
        connections.getLast().add(line);
      } else if (GeneralOptions.has(key)) {
        general.add(key, line);
      } else {
        assignOtherLine(line, obstacles);
      }
    }
    if (defaultListener.hasAddress() || listeners.isEmpty()) {
      listeners.addFirst(defaultListener);
    } else {
      defaultListener
          .options()
          .forEach(
              line ->
                  report.note(
                      line,
                      "has no listener before it in its file, so it applies to the default listener,"
                          + " which is not opened unless port is set"));
    }
    strays.forEach(MosquittoImport::onStray);
    for (ListenerSection listener : listeners) {
      shared.forEach(line -> listener.add(key(line), line));
      obstacles.forEach(listener::obstruct);
    }
  }

  private static String key(Line line) {
    return ALIASES.getOrDefault(line.key(), line.key());
  }

  /// @param obstacles receives the line if it prevents the import of all listeners
  private void assignOtherLine(Line line, Map<Line, String> obstacles) throws IOException {
    String key = line.key();
    if (key.indexOf('\uFFFD') >= 0) {
      throw new IOException(line.file() + " is not UTF-8 text in line " + line.number());
    }
    // The message does not quote the line, which may contain a password or a password hash.
    if (!key.matches("[\\w.-]{1,64}") || key.equals("topic") || key.equals("pattern")) {
      throw new IOException(
          line.where()
              + ": this is not an option of mosquitto.conf. If the file has passwords or an ACL, name the mosquitto.conf that refers to it");
    }
    if (key.matches("(plugin|auth)_opt_.*")) {
      // Skip the options of a plugin, because an unsupported plugin is already reported at its
      // `plugin` line.
      return;
    }
    if (BridgeSection.has(key)) {
      report.note(line, "belongs to a bridge, and there is none before it");
    } else if (key.equals("include_dir")) {
      report.note(line, "has no effect in an included file, as in mosquitto");
    } else if (key.equals("clientid_prefixes")) {
      idPrefix = line.value();
      if (idPrefix.contains("*") || AccessRule.hasPlaceholder(idPrefix)) {
        obstacles.put(line, "contains *, %u or %c, which mean something else in an access rule");
      }
    } else if (SECURITY_OPTION.matcher(key).find() || nearestKnownOption(key).isPresent()) {
      if (obstacles.size() < LISTENERS_MAX) {
        obstacles.put(
            line,
            "is not an option of mosquitto 2.0, and may be meant to keep clients out; "
                + nearestKnownOption(key)
                    .map(near -> "perhaps it should be " + near)
                    .orElse("correct or remove it"));
      }
    } else {
      report.note(line, "has no counterpart");
    }
  }

  private static Optional<String> nearestKnownOption(String key) {
    List<String> known = new ArrayList<>(ListenerSection.OPTIONS);
    known.addAll(ListenerSection.ACCESS_OPTIONS);
    known.addAll(List.of("listener", "bind_address", "include_dir", "per_listener_settings"));
    known.sort(null);
    return Spelling.nearest(key, known);
  }

  /// Handles an option that has no listener before it in its file. mosquitto versions differ in
  /// whether such an option applies to `before`, the last listener of an earlier file. So if the
  /// option may restrict access, the import leaves that listener out.
  private static void onStray(Line line, ListenerSection before) {
    if (SECURITY_OPTION.matcher(line.key()).find() && !line.key().contains("anonymous")) {
      before.obstruct(
          line, "has no listener before it in its file; move it below the listener it applies to");
    }
  }

  private Map<String, Object> bridges() throws IOException {
    Map<String, Object> all = new LinkedHashMap<>();
    Map<String, Integer> numbers = new HashMap<>();
    for (BridgeSection section : connections) {
      String name = section.name(all.keySet(), numbers);
      Map<String, Object> bridge = section.convert(name);
      if (bridge != null) {
        all.put(name, bridge);
      }
    }
    return all;
  }
}
