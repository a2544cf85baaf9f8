package io.relais.broker.view;

/// A filter that somebody subscribed to.
///
/// @param filter with `$share/` and the group if it is shared; without `$exclusive/`
/// @param subscribers sessions, including those of clients that are not connected
/// @param kept how many of them outlive their connection
public record FilterState(String filter, int subscribers, int kept) {}
