package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.Quality;
import io.relais.rules.rule.Quantities;
import io.relais.rules.rule.Trees;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the quality codes with which a device marks a value as bad. Devices usually send 0 as a
/// bad value, so a code counts as good if it also occurs with a non-zero value.
final class QualityProposal {
  static final Pattern KEY =
      Pattern.compile(
          "(?i)q|qc|qual|quality_?(code|flag)?|status_?(code)?|(is_?)?valid|ok|good|err(or)?_?(code)?");
  private static final Pattern BAD_WORD =
      Pattern.compile("(?i)bad.*|error|err|fault|failed|failure|invalid|timeout|stale");

  /// The bad quality codes of OPC DA, in which the good code is 192.
  private static final List<String> BAD_IN_OPC =
      List.of("0", "4", "8", "12", "16", "20", "24", "28", "32");

  /// For each quality field, such as `qc`, and each of its codes: whether the code has occurred
  /// with a non-zero measured value.
  private final Map<String, Map<String, Boolean>> codes = new TreeMap<>();

  /// @return entries for the rule's `ignore` setting, such as `qc=0`
  static List<String> of(List<Sample> samples, Questions questions) {
    var proposal = new QualityProposal();
    samples.forEach(sample -> proposal.visit(sample.payload().tree()));
    List<String> bad = new ArrayList<>();
    proposal.codes.forEach(
        (key, seen) -> bad(key, seen, questions).forEach(code -> bad.add(key + "=" + code)));
    return bad;
  }

  private void visit(@Nullable Object tree) {
    Map<?, ?> members = Trees.members(tree);
    Object value =
        members.entrySet().stream()
            .filter(entry -> Quality.isValueKey(entry.getKey().toString()))
            .<Object>flatMap(entry -> Stream.ofNullable(entry.getValue()))
            .findFirst()
            .orElse(null);
    BigDecimal number =
        value == null || Trees.isContainer(value) ? null : Quantities.guess(Trees.text(value));
    members.forEach(
        (key, member) -> {
          if (Trees.isContainer(member)) {
            visit(member);
          } else if (member != null
              && number != null
              && KEY.matcher(key.toString()).matches()
              && Trees.text(member).matches("[\\w-]{1,20}")
              && !Quality.isBad(tree)) {
            codes
                .computeIfAbsent(key.toString(), unused -> new TreeMap<>())
                .merge(Trees.text(member), number.signum() != 0, Boolean::logicalOr);
          }
        });
  }

  private static List<String> bad(String key, Map<String, Boolean> seen, Questions questions) {
    if (seen.containsKey("192")) {
      return BAD_IN_OPC;
    }
    if (key.matches("(?i)(is_?)?valid|ok|good")) {
      return List.of(seen.containsKey("0") || seen.containsKey("1") ? "0" : "false");
    }
    List<String> bad = new ArrayList<>();
    boolean isQuality = key.matches("(?i)q.*");
    if (isQuality
        && seen.size() == 1
        && seen.keySet().stream().allMatch(code -> code.matches("[1-9]"))) {
      seen.put("0", false);
    }
    if (key.matches("(?i)err.*") && seen.keySet().equals(Set.of("0"))) {
      return List.of("1");
    }
    if (seen.size() > 1 && seen.size() <= BAD_IN_OPC.size()) {
      seen.forEach(
          (code, hasValues) -> {
            boolean isWord = BAD_WORD.matcher(code).matches();
            boolean guess =
                isWord
                    || (!hasValues
                        && seen.containsValue(true)
                        && (isQuality || key.matches("(?i)err.*|.*code")));
            if (questions.decide(
                Questions.Kind.BAD,
                key + "=" + code,
                guess,
                isWord
                    || code.matches("(?i)ok|good")
                    || (hasValues && seen.containsValue(false)))) {
              bad.add(code);
            }
          });
    }
    return bad;
  }
}
