package io.relais.broker;

/// As in release 5b12257.
///
/// @deprecated use [io.relais.broker.view.FilterState]
@Deprecated
public record FilterState(String filter, int subscribers, int kept) {}
