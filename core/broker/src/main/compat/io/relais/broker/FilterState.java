package io.relais.broker;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.FilterState]
@Deprecated
public record FilterState(String filter, int subscribers, int kept) {}
