package io.relais.cli.mosquitto;

import io.relais.server.config.Spelling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Makes a configuration of Relais from one of mosquitto (2.0): what has a counterpart is written,
/// and of everything else it says where it stands and why not. It never opens what was closed: in
/// doubt, a listener is left out.
///
/// Owner: one import. Limits: [#LISTENERS_MAX], and those of [Line].
public final class MosquittoImport {
  /// Stands for no limit.
  static final long MANY = 100_000_000;

  private static final int LISTENERS_MAX = 64;

  private static final Map<String, String> OTHER_NAMES =
      Map.of(
          "auth_plugin",
          "plugin",
          "auth_opt_config_file",
          "plugin_opt_config_file",
          "maximum_qos",
          "max_qos",
          "retained_persistence",
          "persistence");

  /// Options that may keep clients out, also with a typing error or in a later mosquitto.
  private static final Pattern PROTECTS =
      Pattern.compile(
          "acl|anon|auth|accept|allow|deny|requ|cert|^ca|crl|^key|pass|psk|tls|plugin|proxy|bind|listen|mount|prefix|^use_");

  private final Path file;
  private final Report report;
  private final GeneralOptions general;
  private final ListenerSection standard = new ListenerSection(null);
  private final List<ListenerSection> listeners = new ArrayList<>();
  private final List<BridgeSection> connections = new ArrayList<>();
  private String idPrefix = "";

  private MosquittoImport(Path file, @Nullable Path output) {
    this.file = file;
    this.report = new Report(output);
    this.general = new GeneralOptions(report);
  }

  /// @param file `mosquitto.conf`
  /// @param output where the caller will write the result; null: it prints it
  /// @throws IOException naming a file that cannot be read, or a line that is not understood
  public static Imported of(Path file, @Nullable Path output) throws IOException {
    return new MosquittoImport(file, output).run();
  }

  private Imported run() throws IOException {
    sort(Line.all(file));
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

  /// Gives each line to the part that it belongs to.
  private void sort(List<Line> lines) throws IOException {
    boolean perListener = false;
    for (Line line : lines) {
      perListener |= line.key().equals("per_listener_settings") && line.flag();
    }
    Map<Path, ListenerSection> current = new HashMap<>(); // each file begins with the default one
    Map<Line, ListenerSection> strays = new LinkedHashMap<>(); // with the listener before them
    List<Line> shared = new ArrayList<>();
    Map<Line, String> obstacles = new LinkedHashMap<>();
    for (Line line : lines) {
      String key = key(line);
      boolean isAccessOption = ListenerSection.ACCESS_OPTIONS.contains(key);
      if (key.equals("listener")) {
        if (listeners.size() == LISTENERS_MAX) {
          throw line.wrong("is one too many: Relais supports up to " + LISTENERS_MAX);
        }
        listeners.add(new ListenerSection(line));
        current.put(line.file(), listeners.getLast());
      } else if (key.equals("port") || key.equals("bind_address")) {
        standard.add(key, line);
        current.putIfAbsent(line.file(), standard);
      } else if (isAccessOption && !perListener) {
        shared.add(line);
      } else if (isAccessOption || ListenerSection.OPTIONS.contains(key)) {
        current.getOrDefault(line.file(), standard).add(key, line);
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
        sortOther(line, obstacles);
      }
    }
    if (standard.hasAddress() || listeners.isEmpty()) {
      listeners.addFirst(standard);
    } else {
      standard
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
    return OTHER_NAMES.getOrDefault(line.key(), line.key());
  }

  /// @param obstacles gets the line if no listener can do without it
  private void sortOther(Line line, Map<Line, String> obstacles) throws IOException {
    String key = line.key();
    if (key.indexOf('\uFFFD') >= 0) {
      throw new IOException(line.file() + " is not UTF-8 text in line " + line.number());
    }
    // Without the line, which can have a password or its hash.
    if (!key.matches("[\\w.-]{1,64}") || key.equals("topic") || key.equals("pattern")) {
      throw new IOException(
          line.where()
              + ": this is not an option of mosquitto.conf. If the file has passwords or an ACL, name the mosquitto.conf that refers to it");
    }
    if (key.matches("(plugin|auth)_opt_.*")) {
      return; // its plugin is reported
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
    } else if (PROTECTS.matcher(key).find() || meant(key).isPresent()) {
      if (obstacles.size() < LISTENERS_MAX) {
        obstacles.put(
            line,
            "is not an option of mosquitto 2.0, and may be meant to keep clients out; "
                + meant(key)
                    .map(near -> "perhaps it should be " + near)
                    .orElse("correct or remove it"));
      }
    } else {
      report.note(line, "has no counterpart");
    }
  }

  private static Optional<String> meant(String key) {
    List<String> known = new ArrayList<>(ListenerSection.OPTIONS);
    known.addAll(ListenerSection.ACCESS_OPTIONS);
    known.addAll(List.of("listener", "bind_address", "include_dir", "per_listener_settings"));
    known.sort(null);
    return Spelling.nearest(key, known);
  }

  /// Versions of mosquitto differ in whether an option applies to a listener of another file.
  private static void onStray(Line line, ListenerSection before) {
    if (PROTECTS.matcher(line.key()).find() && !line.key().contains("anonymous")) {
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
