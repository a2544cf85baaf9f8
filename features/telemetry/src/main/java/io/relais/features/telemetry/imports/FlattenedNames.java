package io.relais.features.telemetry.imports;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Restores the paths that Telegraf has flattened: Telegraf stores `ENERGY.Power.0` as
/// `ENERGY_Power_0`. Keys can contain underscores too, so this class prefers known paths, and
/// guesses the rest. Immutable.
final class FlattenedNames {
  /// Matches Tasmota topics. Tasmota nests all sensor values in objects whose names contain no
  /// underscores.
  private static final Pattern TASMOTA_TOPIC = Pattern.compile("(.*/)?(SENSOR|STATE|STATUS\\d*)");

  private static final Pattern OBJECT_KEY = Pattern.compile("[A-Z][A-Z\\d-]+");
  private static final Pattern CAPITALIZED = Pattern.compile("[A-Z][a-z].*");

  /// The known paths, by flattened name.
  private final Map<String, String> paths = new HashMap<>();

  private final Map<String, String> objects = new HashMap<>();

  /// @param known the known paths of values or objects in payloads
  FlattenedNames(Collection<String> known) {
    // Prefer deeper paths, such as `ENERGY.Power` to `ENERGY_Power`. Both can be known, because an
    // earlier import may have stored the flattened name as a field.
    List<String> deepestFirst =
        known.stream()
            .sorted(Comparator.comparingLong(path -> -path.chars().filter(c -> c == '.').count()))
            .toList();
    for (String path : deepestFirst) {
      paths.putIfAbsent(flattened(path), path);
      for (int dot = path.indexOf('.'); dot > 0; dot = path.indexOf('.', dot + 1)) {
        objects.putIfAbsent(flattened(path.substring(0, dot)), path.substring(0, dot));
      }
    }
  }

  static String flattened(String path) {
    return path.replace('.', '_');
  }

  /// @return null if no known path has this name
  @Nullable String known(String name) {
    return paths.get(name);
  }

  /// Returns the most likely path for an unknown name.
  ///
  /// @param siblings the other names in the file. An array is recognized by a sibling with index 0
  String guess(String name, String topic, Set<String> siblings) {
    List<String> words = List.of(name.split("_", -1));
    if (words.contains("")) {
      return name;
    }
    int start = words.size() - 1;
    while (start > 0 && !objects.containsKey(String.join("_", words.subList(0, start)))) {
      start--;
    }
    List<String> keys = new ArrayList<>();
    if (start > 0) {
      keys.add(objects.getOrDefault(String.join("_", words.subList(0, start)), ""));
    }
    boolean isTasmota = TASMOTA_TOPIC.matcher(topic).matches();
    boolean followsPosition = false;
    for (int i = start; i < words.size(); i++) {
      String word = words.get(i);
      boolean isPosition =
          i > 0
              && word.matches("0|[1-9]\\d{0,2}")
              && hasFirstElement(String.join("_", words.subList(0, i)), siblings);
      boolean isInObject =
          i > 0
              && ((isTasmota && i == 1)
                  || (CAPITALIZED.matcher(word).matches()
                      && OBJECT_KEY.matcher(words.get(i - 1)).matches()));
      boolean beginsKey = i == start || isPosition || followsPosition || isInObject;
      keys.add(beginsKey ? word : keys.removeLast() + "_" + word);
      followsPosition = isPosition;
    }
    return String.join(".", keys);
  }

  private static boolean hasFirstElement(String array, Set<String> names) {
    return names.stream().anyMatch(name -> (name + "_").startsWith(array + "_0_"));
  }
}
