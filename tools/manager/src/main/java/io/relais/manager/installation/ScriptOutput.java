package io.relais.manager.installation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The `NAME=VALUE` lines that a function of `instance.sh` prints. A name can have several lines.
public record ScriptOutput(Map<String, List<String>> linesByName) {
  public static ScriptOutput parse(String output) {
    Map<String, List<String>> all = new HashMap<>();
    output
        .lines()
        .map(line -> line.split("=", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> all.computeIfAbsent(pair[0], _ -> new ArrayList<>()).add(pair[1]));
    return new ScriptOutput(all);
  }

  boolean has(String name) {
    return linesByName.containsKey(name);
  }

  List<String> lines(String name) {
    return linesByName.getOrDefault(name, List.of());
  }

  /// @return an empty string if no line has this name
  public String text(String name) {
    return String.join("\n", lines(name));
  }
}
