package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.PlainValue;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Points;
import io.relais.rules.rule.Quantities;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Proposes a type for the fields that would be misread without one.
final class TypeProposal {
  private static final Pattern ID_NAME =
      Pattern.compile(
          "(?i:.*(version|firmware|serial|build|imei|imsi|iccid|eui|uuid|rfid|phone|barcode)[a-z_]*|(.*[._ -])?(id|uid|sn|fw|sw|hw|ver|mac|tid|zip|pin|card|tag|code|addr|address|batch|lot|adco|adsc|prm))|.*[a-z](Id|ID|Code)|RfReceived\\.Data");
  private static final List<List<String>> STATES =
      Stream.of(
              "ON OFF",
              "OPEN CLOSED CLOSE",
              "online offline",
              "true false",
              "yes no",
              "LOCKED UNLOCKED",
              "wet dry",
              "detected clear")
          .map(words -> List.of(words.split(" ")))
          .toList();

  private TypeProposal() {}

  /// @param rule the proposed rule, complete except for the field types
  static List<Rule.Mapping> of(
      Rule rule, List<Sample> samples, Libraries libraries, Questions questions) {
    var reader = new PointReader(rule, libraries);
    Map<String, List<Object>> values = new LinkedHashMap<>();
    Set<String> alone = new HashSet<>();
    Set<String> blank = new HashSet<>();
    for (Sample sample : samples) {
      for (Points.Row row : rows(reader, sample)) {
        row.values()
            .forEach(
                (name, value) -> {
                  boolean isText = value instanceof String;
                  if (isText && value.toString().isBlank()) {
                    blank.add(name);
                  }
                  if (!isText
                      || !(sample.payload().isTyped()
                          || value.toString().isBlank()
                          || Quantities.isNoValue(value.toString()))) {
                    values
                        .computeIfAbsent(name, unused -> new ArrayList<>())
                        .add(
                            sample.isPlain() && value instanceof Number
                                ? Trees.text(value)
                                : value);
                  }
                });
        if (row.values().size() == 1) {
          alone.addAll(row.values().keySet());
        }
      }
    }
    return values.entrySet().stream()
        .map(
            entry ->
                mapping(
                    entry.getKey(),
                    entry.getValue(),
                    alone.contains(entry.getKey()),
                    blank.contains(entry.getKey()),
                    questions))
        .filter(field -> field.type() != Rule.Type.AUTO || !field.map().isEmpty())
        .limit(Rule.FIELDS_MAX)
        .toList();
  }

  private static List<Points.Row> rows(PointReader reader, Sample sample) {
    try {
      return reader.read(sample.arrival(), sample.payload(), PointReader.Purpose.AS_SENT).rows();
    } catch (Unreadable e) {
      return List.of(); // the rule's preview shows the error
    }
  }

  private static Rule.Mapping mapping(
      String name, List<Object> values, boolean isAlone, boolean canBeBlank, Questions questions) {
    List<String> strings =
        values.stream().filter(String.class::isInstance).map(Object::toString).distinct().toList();
    Map<String, Double> map = new TreeMap<>();
    for (List<String> words : STATES) {
      if (strings.size() >= (isAlone ? 1 : 2)
          && strings.stream().allMatch(text -> words.stream().anyMatch(text::equalsIgnoreCase))) {
        words.forEach(word -> map.put(word, word.equals(words.getFirst()) ? 1.0 : 0.0));
      }
    }
    Rule.Type type = type(name, values, strings, questions);
    boolean lacksNumber =
        canBeBlank
            && type == Rule.Type.AUTO
            && strings.stream().allMatch(Texts::isQuantity)
            && values.stream().noneMatch(BigInteger.class::isInstance);
    return new Rule.Mapping(name, name, 1, 0, lacksNumber ? Rule.Type.NUMBER : type, map);
  }

  private static Rule.Type type(
      String name, List<Object> values, List<String> strings, Questions questions) {
    if (strings.isEmpty()) {
      return values.stream()
                  .anyMatch(
                      value ->
                          value instanceof Long whole
                              && Math.abs((double) whole) >= PlainValue.EXACT_MAX)
              && values.stream()
                  .allMatch(value -> value instanceof Long || value instanceof Integer)
          ? Rule.Type.INTEGER
          : Rule.Type.AUTO;
    }
    // Treat the values as codes only if all of them look like codes. Many devices can share a
    // field, and one ID among its values must not turn all its numbers into strings.
    boolean areCodes =
        strings.stream().allMatch(text -> text.matches("\\p{XDigit}{4,}"))
            && strings.stream().anyMatch(text -> text.matches("\\d{16,}|.*[A-Fa-f].*"));
    boolean areVersions =
        strings.stream().allMatch(text -> text.matches("v?\\d+\\.[\\d.]+"))
            && strings.size() <= 5
            && strings.stream().anyMatch(text -> !Texts.isNumber(text));
    if (ID_NAME.matcher(name).matches() || areCodes || areVersions) {
      return strings.stream().anyMatch(text -> text.matches("[-+.\\p{XDigit}]+"))
          ? Rule.Type.TEXT
          : Rule.Type.AUTO;
    }
    // Ask the user about a value with leading zeros, like 0042. It can be a padded meter count, or
    // a hexadecimal code that is padded to whole bytes.
    if (strings.stream().allMatch(text -> text.matches("\\p{XDigit}{1,12}"))
        && strings.stream()
            .anyMatch(
                text ->
                    text.matches("0\\d+")
                        || (Texts.isNumber(text) && name.matches("(?i).*hex.*")))) {
      boolean isCode =
          strings.stream().allMatch(text -> text.length() % 2 == 0)
              || !strings.stream().allMatch(text -> text.matches("\\d+"));
      return questions.ask(Questions.Kind.TEXT, name, isCode) ? Rule.Type.TEXT : Rule.Type.NUMBER;
    }
    List<String> numbers =
        strings.stream()
            .filter(
                text ->
                    Quantities.guess(text) != null
                        && !text.matches(".*,.*,.*|.*\\..*\\..*|\\+\\d{7,}|0\\d{12,}|\\d{12}W"))
            .toList();
    // Detect values that would be parsed as wrong numbers: mixed units (950 W and 1.2 kW), an
    // ambiguous separator (1.235 next to 1.234,5), and a longitude like 70.6 W, which is not in
    // watts.
    boolean isUnclear =
        numbers.stream()
                    .map(text -> text.replaceAll("[-+−.,'\\d\\h]", ""))
                    .filter(unit -> !unit.isEmpty())
                    .distinct()
                    .count()
                > 1
            || (numbers.stream().anyMatch(text -> text.contains(".") && text.contains(","))
                && numbers.stream()
                    .anyMatch(text -> text.matches("-?\\d{1,3}[.,]\\d{3}(?![.,\\d]).*")))
            || (name.matches("(?i)(.*\\.)?(lon|lng|longitude)")
                && strings.stream().anyMatch(text -> text.endsWith("W")));
    return !isUnclear
            && 2 * numbers.size() >= strings.size()
            && !numbers.stream().allMatch(Texts::isQuantity)
        ? Rule.Type.NUMBER
        : Rule.Type.AUTO;
  }
}
