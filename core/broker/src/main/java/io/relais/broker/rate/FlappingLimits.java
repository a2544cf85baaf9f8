package io.relais.broker.rate;

import java.time.Duration;

/// How often a client may connect.
///
/// @param attempts the maximum number of successful connections in the time window, or 0 for no
///   limit
/// @param ban how long a client is banned if it connects more often
public record FlappingLimits(int attempts, Duration window, Duration ban) {}
