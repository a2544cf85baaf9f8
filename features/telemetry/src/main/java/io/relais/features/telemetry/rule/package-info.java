/// The REST endpoints that show, preview and change data rules and sinks, and the stored rules of
/// discovered devices. Start with `RuleChangeEndpoints`.
@NullMarked
package io.relais.features.telemetry.rule;

import org.jspecify.annotations.NullMarked;
