package io.relais.features.telemetry.stream;

import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.telemetry.RuleErrors;
import io.relais.telemetry.rule.Libraries;
import io.relais.telemetry.rule.Rule;
import java.util.Map;

/// A rule of the current configuration. Its errors stay when it is edited.
///
/// @param sinkTags the tags that sinks get with each point, but not the history or the alarms
record ActiveRule(
    Rule rule,
    RuleErrors errors,
    Libraries libraries,
    int payloadBytesMax,
    Map<String, String> sinkTags,
    SeriesKeyCache seriesKeys) {}
