package io.relais.features.telemetry.stream;

import io.relais.telemetry.RuleErrors;
import io.relais.telemetry.rule.Libraries;
import io.relais.telemetry.rule.Rule;

/// A rule of the current configuration. Its errors stay when it is edited.
record ActiveRule(Rule rule, RuleErrors errors, Libraries libraries, int payloadBytesMax) {}
