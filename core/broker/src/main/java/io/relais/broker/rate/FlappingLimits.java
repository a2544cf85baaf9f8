package io.relais.broker.rate;

import java.time.Duration;

/// How often a client may connect.
///
/// @param attempts successful connections in the time window; 0: unlimited
/// @param ban how long a client is banned if it connects more often
public record FlappingLimits(int attempts, Duration window, Duration ban) {}
