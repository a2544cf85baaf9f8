package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Points;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import java.text.Normalizer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Proposes a filter that matches a topic and the other topics that resemble it.
///
/// Owner: one proposal.
final class FilterProposal {
  /// If the topic level that names the measured value, such as `temperature`, has more distinct
  /// names than this, it becomes a tag instead of one field per name.
  private static final int FIELD_NAMES_MAX = 40;

  /// Matches final topic levels that describe the kind of a message, and not its source.
  private static final Pattern KIND =
      Pattern.compile("(?i)state|status|value|data|telemetry|sensor|events?|up|json");

  private static final Pattern QUANTITY =
      Pattern.compile(
          "(?i)temp|temperature|humidity|pressure|power|energy|voltage|current|battery|speed|co2|pm10|pm25");
  private static final Pattern SERIAL = Pattern.compile("(?i)(.*[-_])?(?=.*\\d)[\\da-f:]{6,}");
  private static final Pattern ID = Pattern.compile("(?i).*\\d|(0x)?[\\da-f:-]{8,}");

  /// Matches levels such as `devices` that describe what the next level is.
  private static final Pattern COLLECTION =
      Pattern.compile(
          "(?i)(device|sensor|machine|room|site|line|floor|building|meter|vehicle|node|gateway|station|zone)s?");

  /// The topic patterns of known systems, each with its filter. `@` stands for one level, and the
  /// first match wins.
  private static final List<List<String>> KNOWN =
      """
      spBv1\\.0/@/D[A-Z]+/@/@                   spBv1.0/{group}/{type}/{edge}/{device}
      spBv1\\.0/@/N[A-Z]+/@                     spBv1.0/{group}/{type}/{edge}
      shellies/@/(@)/\\d+/@                     shellies/{device}/$1/{channel}/{field}
      shellies/@/(@)/\\d+                       shellies/{device}/$1/{channel}
      shellies/@/(@)/@                          shellies/{device}/$1/{field}
      shellies/@/(info|status|announce)         shellies/{device}/$1
      shellies/@/@                              shellies/{device}/{field}
      shelly@/status/@|@/status/[a-z\\d]+:\\d+  {device}/status/{component}
      @/events/rpc                              {device}/events/rpc
      N/@/@/\\d+/((?:@/)*)L[123]/((?:@/)*)@     N/{portal}/{service}/{instance}/$1{phase}/$2{field}
      N/@/@/\\d+/((?:@/)*)@                     N/{portal}/{service}/{instance}/$1{field}
      homie/(5/)?@/@/@                          homie/$1{device}/{node}/{field}
      rtl_433/@/devices/@/@/@/@                 rtl_433/{receiver}/devices/{model}/{channel}/{id}/{field}
      rtl_433/@/devices/@/@/@                   rtl_433/{receiver}/devices/{model}/{id}/{field}
      rtl_433/@/events                          rtl_433/{receiver}/events
      domoticz/(in|out)                         domoticz/$1
      v3/@/devices/@/up                         v3/{application}/devices/{device}/up
      application/@/device/@/event/up           application/{application}/device/{device}/event/up
      owntracks/@/@                             owntracks/{user}/{device}
      telegraf/@/@                              telegraf/{host}/{input}
      solar/\\d+/\\d/@                          solar/{inverter}/{channel}/{field}
      (?i)(ha|hass|home.?assistant\\w*|\\w*statestream)/([a-z_]+)/@/state  $1/$2/{entity}/state
      """
          .lines()
          .map(line -> List.of(line.replace("@", "[^/{}]+").split(" +")))
          .toList();

  /// Matches ESPHome topics, whose first level is the name of the device.
  private static final Pattern ESPHOME = Pattern.compile("[^/]+/(binary_)?sensor/[^/]+/state");

  private final Sample chosen;
  private final List<Sample> all;
  private final List<String> levels;
  private final int root;
  private final int last;
  private final boolean endsInKind;
  private final Map<Integer, String> names = new HashMap<>();

  /// @param all the samples. The filter must match the first sample
  FilterProposal(List<Sample> all) {
    this.all = all;
    chosen = all.getFirst();
    levels = chosen.levels();
    root = positions().filter(at -> !levels.get(at).isEmpty()).findFirst().orElse(0);
    last = levels.size() - 1;
    endsInKind = is(KIND, last);
  }

  String filter() {
    String filter = known();
    var parsed = new NamedFilter(filter);
    long fields =
        all.stream()
            .filter(sample -> parsed.matches(sample.topic()))
            .map(sample -> parsed.levelsOf(sample.topic()).getOrDefault("field", ""))
            .distinct()
            .count();
    return fields > FIELD_NAMES_MAX ? filter.replace("{field}", "{entity}") : filter;
  }

  private String known() {
    for (List<String> system : KNOWN) {
      Matcher topic = Pattern.compile("^(?:" + system.getFirst() + ")$").matcher(chosen.topic());
      if (topic.matches()) {
        return topic.replaceFirst(system.getLast());
      }
    }
    return chosen.isPlain() && ESPHOME.matcher(chosen.topic()).matches()
        ? "{device}/" + levels.get(1) + "/{field}/state"
        : guessed();
  }

  private String guessed() {
    int field = chosen.isPlain() ? fieldLevel() : -1;
    if (field > root) {
      names.put(field, "field");
    }
    boolean rootIsDevice =
        root < last
            && (is(SERIAL, root)
                || (endsInKind
                    && all.stream()
                        .anyMatch(
                            sample ->
                                !sample.isPlain()
                                    && agrees(sample, at -> at != root)
                                    && !sample.topic().equals(chosen.topic())
                                    && Trees.members(sample.payload().tree())
                                        .keySet()
                                        .equals(Trees.members(chosen.payload().tree()).keySet()))));
    if (rootIsDevice) {
      names.put(root, "device");
    }
    List<Sample> siblings =
        all.stream()
            .filter(
                sample ->
                    agrees(
                            sample,
                            at -> (at == root && !rootIsDevice) || (endsInKind && at == last))
                        && chosen.isLike(sample))
            .toList();
    // More devices may be added later. So a topic level that could name a device or a place becomes
    // a tag, such as `{room}`, even if it is the same in all samples. A tag matches any value, so
    // do this only if the filter would not then match samples with a different kind of payload.
    boolean isUniform =
        all.stream()
            .allMatch(
                sample ->
                    chosen.isLike(sample)
                        || !agrees(sample, at -> !mayBeName(at) && !names.containsKey(at)));
    List<Integer> sources =
        positions()
            .filter(at -> at > root && at != field && !(at == last && endsInKind))
            .boxed()
            .toList();
    List<String> usual = usualNames(sources.size());
    for (int at : positions().toArray()) {
      boolean mayVary = (isUniform && !rootIsDevice && mayBeName(at)) || is(ID, at);
      boolean varies =
          siblings.stream().anyMatch(sample -> !sample.levels().get(at).equals(levels.get(at)));
      boolean cannotBeText = levels.get(at).matches("(?s).*[{}\\p{Cc}].*");
      if (!names.containsKey(at)
          && (cannotBeText
              || (at > root
                  && names.size()
                      < (varies ? Points.TAGS_MAX : mayVary ? Points.TAGS_MAX / 2 : 0)))) {
        int rank = sources.indexOf(at);
        names.put(
            at,
            free(
                nameOf(at, rank >= 0 && rank < usual.size() ? usual.get(rank) : "level"),
                names.values(),
                ""));
      }
    }
    return positions()
        .mapToObj(at -> names.containsKey(at) ? "{" + names.get(at) + "}" : levels.get(at))
        .collect(Collectors.joining("/"));
  }

  private boolean agrees(Sample other, IntPredicate where) {
    List<String> others = other.levels();
    return others.size() == levels.size()
        && positions().filter(where).allMatch(at -> others.get(at).equals(levels.get(at)));
  }

  /// Returns the index of the topic level that names the value if the payload is a single value,
  /// such as `temperature` in `home/hall/temperature`. Returns -1 if there is none.
  private int fieldLevel() {
    int likely = endsInKind && last - root >= 3 ? last - 1 : last;
    // In `battery/soc`, only `battery` is a known quantity. But if there is also a topic like
    // `battery/power`, the field name is the level after `battery`.
    int quantityLevel = positions().filter(at -> is(QUANTITY, at)).max().orElse(last);
    return positions()
        .filter(
            at ->
                is(QUANTITY, at)
                    || (at > quantityLevel
                        && all.stream()
                            .anyMatch(
                                sample ->
                                    agrees(sample, other -> other != at)
                                        && QUANTITY.matcher(sample.levels().get(at)).matches())))
        .max()
        .orElse(is(ID, likely) || levels.get(likely).isEmpty() ? -1 : likely);
  }

  private boolean mayBeName(int at) {
    return at > root
        && !levels.get(at).isEmpty()
        && !is(KIND, at)
        && !is(QUANTITY, at)
        && !is(COLLECTION, at);
  }

  private String nameOf(int at, String otherwise) {
    return Stream.of(
            levels.get(at).replaceFirst("[-_]?\\d+$", ""), at == 0 ? "" : levels.get(at - 1))
        .map(COLLECTION::matcher)
        .filter(Matcher::matches)
        .map(matcher -> matcher.group(1).toLowerCase(Locale.ROOT))
        .findFirst()
        .orElse(otherwise);
  }

  private List<String> usualNames(int count) {
    if (levels.get(root).matches("(?i)home|house|maison|casa")) {
      return count < 3 ? List.of("room", "device") : List.of("floor", "room", "device");
    }
    String thing =
        levels.get(root).matches("(?i)plant|factory|usine|planta") ? "machine" : "device";
    return Stream.concat(
            Stream.of("site", "area", "group").limit(Math.max(0, count - 1)), Stream.of(thing))
        .toList();
  }

  private boolean is(Pattern word, int at) {
    return word.matcher(levels.get(at)).matches();
  }

  private IntStream positions() {
    return IntStream.range(0, levels.size());
  }

  /// Proposes a name for the rule with this filter.
  ///
  /// @param taken the names that are already in use, in lower case
  static String ruleName(String filter, Collection<String> taken) {
    List<String> words =
        Stream.of(filter.replace("spBv1.0", "sparkplug").replaceFirst("^N/", "victron/").split("/"))
            .filter(level -> !level.isEmpty() && !level.startsWith("{"))
            .toList();
    String first = plain(words.isEmpty() ? "" : words.getFirst());
    return taken.contains(first) ? free(plain(String.join("-", words)), taken, "-") : first;
  }

  private static String plain(String text) {
    String letters =
        Normalizer.normalize(text, Normalizer.Form.NFD)
            .replaceAll("\\p{M}", "")
            .toLowerCase(Locale.ROOT);
    String name =
        Texts.cut(letters, 40).replaceAll("[^a-z\\d]+", "-").replaceAll("^[^a-z]+|-$", "");
    return name.isEmpty() ? "values" : name;
  }

  private static String free(String name, Collection<String> taken, String separator) {
    String found = name;
    for (int count = 2; taken.contains(found); count++) {
      found = name + separator + count;
    }
    return found;
  }
}
