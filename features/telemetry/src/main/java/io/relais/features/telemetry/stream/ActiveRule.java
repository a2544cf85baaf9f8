package io.relais.features.telemetry.stream;

import io.relais.broker.limit.MessageLimits;
import io.relais.broker.settings.TopicOptions;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.rules.RuleErrors;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Rule;
import java.util.List;
import java.util.Map;

/// A data rule of the current configuration, with its runtime state. `errors` is carried over when
/// the rule is edited.
///
/// @param sinkTags extra tags that sinks receive with each point. The history and the alarms do not
///   receive them
public record ActiveRule(
    Rule rule,
    RuleErrors errors,
    Libraries libraries,
    MessageLimits messageLimits,
    List<TopicOptions> topicOptions,
    Map<String, String> sinkTags,
    SeriesKeyCache seriesKeys) {
  ActiveRule withErrors(RuleErrors other) {
    return new ActiveRule(
        rule, other, libraries, messageLimits, topicOptions, sinkTags, seriesKeys);
  }

  /// Takes a message's `relais-time` only on the topics where Relais replaces a forged one.
  Arrival withTrustedStamp(Arrival arrival) {
    return TopicOptions.isStamped(topicOptions, arrival.topic()) ? arrival.withStamp() : arrival;
  }
}
