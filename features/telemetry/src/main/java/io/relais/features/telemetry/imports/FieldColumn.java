package io.relais.features.telemetry.imports;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.Decimal;
import io.relais.rules.rule.PlainValue;
import io.relais.rules.rule.Quantities;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Values;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A column that contains field values. The meaning of `1.250` or `1.2 kW` depends on the other
/// rows, so all rows are surveyed before any value is converted.
///
/// Owner: one import. Limits: compares the units of at most [#SERIES_MAX] series.
final class FieldColumn {
  private static final int SERIES_MAX = 1_000;
  private static final int UNITS_MAX = 50;

  /// The suffixes with which Grafana abbreviates numbers.
  private static final Pattern MULTIPLE = Pattern.compile("[kKM]|Mil|Bil|Tri");

  private static final Pattern HEXADECIMAL = Pattern.compile("\\p{XDigit}{2,}");
  private static final Pattern PHONE_NUMBER = Pattern.compile("\\+\\d(?: ?\\d){8,19}");
  private static final Set<Double> PLACEHOLDERS = Set.of(-999.0, -999.9, -9999.0, -99999.0);

  final Rule.Mapping field;

  /// The decimal separators that the column's numbers use unambiguously.
  final Set<Character> marks = new HashSet<>();

  private final String name;
  private final Findings findings;
  private final Map<String, Unit> units = new TreeMap<>();
  private final Map<String, String> targets = new HashMap<>(); // target unit by source unit
  private final Map<Object, String> unitsOfSeries = new HashMap<>();
  private boolean hasWhole;
  private boolean hasGroups;
  private boolean hasCodes;
  private boolean isHexadecimal = true;
  private boolean hasBare;
  private boolean hasNumbers;
  private boolean hasStrings;
  private Set<Character> marksOfFile = Set.of();
  private @Nullable Character givenMark;
  private long numberCount;
  private long textCount;
  private String firstText = "";
  private long leftOut;
  private String firstLeftOut = "";

  FieldColumn(String name, Rule.Mapping field, Findings findings) {
    this.name = name;
    this.field = field;
    this.findings = findings;
  }

  /// Splits a cell like `1.2 kW` into its digits and its unit.
  ///
  /// @return null if the cell is not a number, or needs no interpretation because the file or the
  ///   rule specifies its type or value
  private Quantities.@Nullable Written written(Object cell) {
    if (!(cell instanceof PlainValue(String text))
        || field.type() == Rule.Type.TEXT
        || field.map().containsKey(text)
        || (field.type() == Rule.Type.AUTO
            && text.startsWith("+")
            && PHONE_NUMBER.matcher(text).matches())) {
      return null;
    }
    if (Texts.isQuantity(text) && text.indexOf('e') < 0 && text.indexOf('E') < 0) {
      return new Quantities.Written(
          text.substring(text.startsWith("-") || text.startsWith("+") ? 1 : 0), "");
    }
    Quantities.Written parts = Texts.isNumber(text) ? null : Quantities.written(text);
    boolean isQuantity =
        parts != null
            && (Quantities.guess(text) != null
                || (Quantities.parse(text) != null
                    && (field.type() != Rule.Type.AUTO
                        || (text.contains(" ")
                            && (Unit.of(parts.unit()).isKnown()
                                || MULTIPLE.matcher(parts.unit()).matches())))));
    return isQuantity ? parts : null;
  }

  void survey(Object cell, Object series) throws Unreadable {
    Quantities.Written number = written(cell);
    if (isHexadecimal && !Quantities.isNoValue(cell.toString())) {
      isHexadecimal =
          cell instanceof PlainValue(String text) && HEXADECIMAL.matcher(text).matches();
      hasCodes |= number == null && !cell.toString().matches("\\d+");
    }
    if (number == null) {
      if (!Quantities.isNoValue(cell.toString()) && !cell.toString().isBlank()) {
        boolean isString =
            (cell instanceof PlainValue plain ? plain.value() : cell) instanceof String;
        hasStrings |= isString;
        hasNumbers |= !isString;
      }
      return;
    }
    hasNumbers = true;
    String digits = number.digits();
    int last = Math.max(digits.lastIndexOf('.'), digits.lastIndexOf(','));
    hasWhole |= last < 0 && !digits.equals("0");
    if (last >= 0 && !Decimal.isAmbiguous(digits)) {
      char mark = digits.charAt(last);
      hasGroups |= digits.lastIndexOf('.', last - 1) >= 0 || digits.lastIndexOf(',', last - 1) >= 0;
      marks.add(digits.indexOf(mark) == last ? mark : mark == '.' ? ',' : '.');
    }
    String unit = number.unit();
    hasBare |= unit.isEmpty();
    if (!unit.isEmpty()) {
      String other =
          unitsOfSeries.size() < SERIES_MAX ? unitsOfSeries.putIfAbsent(series, unit) : null;
      String base = units.computeIfAbsent(unit, Unit::of).base();
      if (units.size() > UNITS_MAX
          || (other != null && !requireNonNull(units.get(other)).base().equals(base))) {
        throw FileText.invalid(
            "The column %s has both %s and %s. Export it without formatting, name the column that tells them apart with --tag, or keep it with --text."
                .formatted(name, requireNonNullElse(other, "many units"), unit));
      }
    }
  }

  /// Determines the decimal separator and the unit conversions. Call this after all rows have been
  /// passed to `survey`.
  ///
  /// @param given the decimal separator that the user has specified, or null
  void decide(Set<Character> ofFile, @Nullable Character given) throws Unreadable {
    marksOfFile = ofFile;
    givenMark = given;
    String headerUnit =
        findings.units.getOrDefault(
            name, name.replaceFirst(".*[(\\[]([^:]{1,12})[)\\]]$|.*", "$1"));
    if (units.keySet().stream()
        .anyMatch(
            symbol -> MULTIPLE.matcher(symbol).matches() && (hasBare || !symbol.equals("K")))) {
      throw FileText.invalid(
          "The column %s has numbers abbreviated with %s. Export it without formatting, or keep it with --text."
              .formatted(name, String.join(" and ", units.keySet())));
    }
    if (!headerUnit.isEmpty()) {
      units.put("", Unit.of(headerUnit));
    }
    for (Map.Entry<String, Unit> entry : Map.copyOf(units).entrySet()) {
      String unit = entry.getKey().isEmpty() ? headerUnit : entry.getKey();
      String target = target(unit, entry.getValue(), headerUnit);
      targets.put(entry.getKey(), target);
      if (!Unit.of(target).equals(entry.getValue())) {
        findings.note("%s is converted from %s to %s.".formatted(name, unit, target));
      } else if (field.unit() == null
          && headerUnit.isEmpty()
          && entry.getValue().factor().compareTo(BigDecimal.ONE) != 0) {
        findings.note(
            "%s stays in %s, regardless of the unit in the history. Give the field a unit in the rule, so that every file is converted to it."
                .formatted(name, unit));
      }
    }
    List.copyOf(targets.values())
        .forEach(targetUnit -> units.computeIfAbsent(targetUnit, Unit::of));
  }

  /// Returns the unit to convert to: the unit from the rule or the header, or else the base unit if
  /// the column has several compatible units.
  private String target(String written, Unit unit, String headerUnit) throws Unreadable {
    String preferred = requireNonNullElse(field.unit(), headerUnit);
    if (Unit.of(preferred).base().equals(unit.base())) {
      return preferred;
    }
    if (unit.isKnown() && Unit.of(preferred).isKnown()) {
      throw FileText.invalid(
          "The column %s is in %s, but its field is in %s. Convert it, or give it another name."
              .formatted(name, written, preferred));
    }
    return units.values().stream()
            .anyMatch(other -> other.base().equals(unit.base()) && !other.equals(unit))
        ? unit.base()
        : written;
  }

  /// @return the value to store in the point, or null if the cell has no value
  @Nullable Object read(Object cell) throws Unreadable {
    Object value =
        convert(
            isHexadecimal && hasCodes && !Quantities.isNoValue(cell.toString())
                ? cell.toString()
                : cell);
    if (value instanceof String text) {
      firstText = textCount++ == 0 ? text : firstText;
      if (text.regionMatches(true, 0, "bad", 0, 3)) {
        findings.note(
            name
                + " marks some rows as bad. Their values are stored, unless you delete these rows.");
      }
    } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
      numberCount++;
      if (number.doubleValue() <= -999 && PLACEHOLDERS.contains(number.doubleValue())) {
        findings.note(
            "%s has %s, which often means \"no value\". It is stored, unless you empty these cells."
                .formatted(name, cell));
      }
    } else if (!cell.toString().isBlank()) {
      firstLeftOut = leftOut++ == 0 ? Texts.cut(cell.toString(), 40) : firstLeftOut;
    }
    return value;
  }

  private @Nullable Object convert(Object cell) throws Unreadable {
    Quantities.Written written = written(cell);
    String text = cell.toString();
    if (written == null) {
      boolean isId =
          cell instanceof PlainValue
              && Texts.isNumber(text)
              && !Texts.isQuantity(text)
              && (!text.contains("+") || PHONE_NUMBER.matcher(text).matches())
              && !text.contains("-"); // an ID with leading zeros, like 007
      boolean isWord =
          (cell instanceof String || (hasStrings && !hasNumbers))
              && field.type() == Rule.Type.AUTO
              && field.map().isEmpty()
              && Quantities.isNoValue(text);
      Object value = isWord ? text : Values.convert(isId ? text : cell, field, true, false);
      return value instanceof Double number
              && Double.isFinite(number)
              && targets.containsKey("")
              && !field.map().containsKey(text)
          ? (Object) inTarget(BigDecimal.valueOf(number), "").doubleValue()
          : value;
    }
    String digits = written.digits();
    if (Decimal.isAmbiguous(digits) && !isDecimal(digits)) {
      text = text.replace(digits, digits.replaceAll("\\D", ""));
    }
    BigDecimal number =
        Texts.isNumber(text) ? new BigDecimal(text) : requireNonNull(Quantities.parse(text));
    return Values.convert(inTarget(number, written.unit()), field, true, false);
  }

  private BigDecimal inTarget(BigDecimal number, String unit) {
    String target = targets.get(unit);
    return target == null
        ? number
        : requireNonNull(units.get(unit)).convert(number, requireNonNull(units.get(target)));
  }

  /// Whether the separator in an ambiguous number like `1.250` is the decimal separator.
  private boolean isDecimal(String digits) throws Unreadable {
    char mark = digits.charAt(digits.length() - 4);
    if (givenMark != null) {
      return givenMark == mark;
    }
    Set<Character> proven = marks.isEmpty() ? marksOfFile : marks;
    if (proven.equals(Set.of(mark))) {
      return true;
    }
    // Spreadsheets separate cells with semicolons where the comma separates decimals.
    boolean isUnexplained = mark == ',' && !hasWhole && !findings.hasSemicolonSeparator;
    if (proven.isEmpty() && !isUnexplained && (findings.hasCommaSeparator || !hasWhole)) {
      boolean isDecimal = mark == '.' || !findings.hasCommaSeparator;
      if (mark == ',' || !findings.hasCommaSeparator) {
        findings.note(
            "In %s, %s is read as the separator for %s. If that is wrong, use --decimal."
                .formatted(
                    name,
                    mark == '.' ? "a point" : "a comma",
                    isDecimal ? "decimals" : "thousands"));
      }
      return isDecimal;
    }
    if (proven.size() == 1
        && (hasGroups
            || (mark == ','
                ? findings.hasCommaSeparator || hasWhole
                : hasWhole && !findings.hasCommaSeparator))) {
      findings.note(
          "In %s, %s separates thousands. If that is wrong, use --decimal."
              .formatted(name, mark == '.' ? "a point" : "a comma"));
      return false;
    }
    throw FileText.invalid(
        "In the column %s, %s could have a decimal or a thousands separator. Specify the decimal separator with --decimal comma or --decimal point."
            .formatted(name, digits));
  }

  /// Describes the column. Call this once, after all rows have been read.
  ///
  /// @return the column's types and units, or null if it has no values
  @Nullable String describe() {
    if (numberCount + textCount == 0) {
      findings.note(name + " has no values, and is left out.");
      return null;
    }
    if (leftOut > 0) {
      findings.note(
          "%d values of %s are left out, like \"%s\".".formatted(leftOut, name, firstLeftOut));
    }
    if (textCount > 0) {
      String example = Texts.cut(firstText, 40);
      findings.note(
          numberCount > 0
              ? "%d values of %s are stored as text, like \"%s\"."
                  .formatted(textCount, name, example)
              : "%s is stored as text, like \"%s\". If it tells series apart, use --tag."
                  .formatted(name, example));
    }
    return numberCount == 0
        ? "text"
        : "number"
            + (targets.isEmpty() ? "" : " in " + String.join(", ", new TreeSet<>(targets.values())))
            + (textCount > 0 ? " and text" : "");
  }
}
