package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.ReadingPath;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Trees;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Proposes a rule that stores the sample messages correctly. The same words can mean different
/// things in different payloads, so the proposal is a guess that the user should check in the
/// preview. Where the messages are ambiguous, it raises [Questions].
///
/// Owner: one proposal.
public final class RuleProposal {
  private final List<Sample> samples;
  private final @Nullable ZoneId local;
  private final Questions questions;

  private RuleProposal(List<Sample> samples, @Nullable ZoneId local, Questions questions) {
    this.questions = questions;
    this.samples = samples;
    this.local = local;
  }

  /// @param messages the samples. The rule is for the first message and for others that resemble it
  /// @param mountPoint the tenant's prefix of the first topic, which the filter keeps, or empty if
  ///   there is no tenant
  /// @param local the user's time zone
  /// @param taken the names of other rules, in lower case
  /// @throws IllegalArgumentException if no filter can match the first topic
  public static Rule of(
      List<Arrival> messages,
      String mountPoint,
      @Nullable ZoneId local,
      Collection<String> taken,
      Libraries libraries,
      Questions questions) {
    List<Sample> all = messages.stream().map(arrival -> Sample.of(arrival, libraries)).toList();
    List<Sample> ofTenant =
        all.stream()
            .filter(sample -> sample.topic().startsWith(mountPoint))
            .map(sample -> sample.withoutPrefix(mountPoint))
            .toList();
    String filter = mountPoint + new FilterProposal(ofTenant).filter();
    var parsed = new NamedFilter(filter);
    List<Sample> matching = all.stream().filter(sample -> parsed.matches(sample.topic())).toList();
    Format format = format(matching);
    List<Sample> read =
        matching.stream()
            .map(
                sample ->
                    sample.format() == format
                        ? sample
                        : Sample.as(format, sample.arrival(), libraries))
            .toList();
    var proposal =
        new RuleProposal(
            read.stream()
                .filter(
                    sample ->
                        Trees.isContainer(sample.payload().tree())
                            && sample.payload().readings() == null)
                .toList(),
            local,
            questions);
    Rule untyped =
        proposal.rule(FilterProposal.ruleName(filter, taken), filter, mountPoint, format);
    return rule(
        untyped.name(),
        filter,
        untyped.timeField(),
        untyped.layout(),
        TypeProposal.of(untyped, read, libraries, questions));
  }

  /// Returns the first payload format among the samples that is not detected automatically, so that
  /// the rule must specify it. It is not used if it would garble the values of other samples.
  private static Format format(List<Sample> samples) {
    Format needed =
        samples.stream()
            .map(Sample::format)
            .filter(candidate -> candidate != Format.AUTO)
            .findFirst()
            .orElse(Format.AUTO);
    long spoiled =
        samples.stream()
            .filter(
                sample ->
                    sample.format() != needed
                        && sample.payload().tree() != null
                        && !(sample.payload().tree() instanceof String)
                        && !(needed == Format.NESTED_JSON
                            && sample.payload().format() == Format.JSON))
            .count();
    return spoiled == 0 || (samples.getFirst().format() == needed && 2 * spoiled < samples.size())
        ? needed
        : Format.AUTO;
  }

  private static Rule rule(
      String name,
      String filter,
      @Nullable String timeField,
      Layout layout,
      List<Rule.Mapping> fields) {
    return new Rule(
        name,
        filter,
        List.of(Rule.HISTORY),
        null,
        fields,
        !fields.isEmpty(),
        timeField,
        null,
        List.of(),
        layout,
        null,
        null,
        null,
        List.of(),
        null);
  }

  private Rule rule(String name, String filter, String mountPoint, Format format) {
    Batch batch = new BatchProposal(samples, local, questions).find();
    ReadingKeys keys =
        batch == null
            ? ReadingKeys.ofMessages(Batch.wholeOf(samples), local, questions)
            : ReadingKeys.of(batch, local, questions);
    List<Part> parts = batch == null ? Batch.wholeOf(samples) : batch.parts();
    TimeProposal time = keys.time();
    NameProposal names = keys.name();
    ReadingPath path = keys.path();
    boolean needsPath = keys.needsReadingPath();
    var layout =
        new Layout(
            format,
            null,
            null,
            path == null || needsPath ? null : asReadings(path),
            names == null ? null : names.nameField(),
            names != null
                ? onlyValue(parts, names, keys)
                : filter.contains("{field}") && Part.usualPaths(parts).equals(List.of("value"))
                    ? "value"
                    : null,
            keys.tags(),
            filter.startsWith(mountPoint + "homie/")
                ? List.of("$name", "$type", "$properties")
                : new IgnoreProposal(samples, path, local, questions).paths(),
            time == null ? null : time.zone(),
            null,
            needsPath ? String.valueOf(path) : null,
            null);
    return rule(name, filter, time == null ? null : time.field(), layout, List.of());
  }

  /// Converts a path like `data.*` to the value of the `readings` setting, which is `data`.
  ///
  /// @return null if the payload itself is the array
  private static @Nullable String asReadings(ReadingPath path) {
    String text = path.toString();
    return text.equals("*") ? null : text.substring(0, text.length() - ".*".length());
  }

  /// Returns the field that holds the measured value, such as `value` in `{"name": "temp", "value":
  /// 21}`, if the data rule should store only that number.
  ///
  /// @return null if the other numbers next to it should be stored too
  private @Nullable String onlyValue(List<Part> parts, NameProposal name, ReadingKeys keys) {
    List<String> others =
        Part.measured(name.named(parts)).stream()
            .filter(
                path ->
                    !path.equals(name.valueField())
                        && !path.equals(name.nameField())
                        && !keys.tags().contains(path)
                        && !TimeProposal.isNamedLikeTime(path)
                        && !QualityProposal.KEY.matcher(path).matches())
            .toList();
    return name.valueField() == null
            || others.isEmpty()
            || questions.ask(Questions.Kind.IGNORE, String.join(", ", others), false)
        ? name.valueField()
        : null;
  }
}
