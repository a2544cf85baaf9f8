package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Up to 1,000 messages. The rule is for the first one, and for others like it.
///
/// @param timeZone like `Europe/Paris`, in which times without an offset may be
public record ProposalRequest(List<RuleSamples.Sample> messages, @Nullable String timeZone) {}
