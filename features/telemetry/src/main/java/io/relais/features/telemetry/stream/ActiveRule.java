package io.relais.features.telemetry.stream;

import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.telemetry.RuleErrors;
import io.relais.telemetry.rule.Libraries;
import io.relais.telemetry.rule.Rule;
import java.util.Map;

/// A rule of the current configuration. Its errors are kept when the rule is edited.
///
/// @param sinkTags extra tags that sinks receive with each point. The history and the alarms do not
///   receive them
record ActiveRule(
    Rule rule,
    RuleErrors errors,
    Libraries libraries,
    int payloadBytesMax,
    Map<String, String> sinkTags,
    SeriesKeyCache seriesKeys) {}
