package io.relais.node.feature;

/// How often a limit has made this node drop, skip or forget something. An alarm is active while
/// the count is growing.
///
/// @param key the limit's configuration key, or else its name in docs/limits.md
/// @param effect a description of what was lost, and of the remedy
public record LimitCount(String key, long count, String effect) {}
