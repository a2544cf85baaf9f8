package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sample messages from which Relais proposes a data rule, which turns MQTT messages into time
/// series points. Accepted by `POST /api/v1/rules/proposal`, which returns a [ProposedRule].
///
/// @param messages From 1 to 1,000 sample messages. The proposed rule covers the first message and
///   messages similar to it.
/// @param timeZone The time zone that timestamps without an offset may be in, such as
///   `Europe/Paris`. If null or omitted, Relais considers only UTC.
public record ProposalRequest(List<RuleSamples.Sample> messages, @Nullable String timeZone) {}
