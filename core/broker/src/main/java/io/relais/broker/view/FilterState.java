package io.relais.broker.view;

/// A topic filter that has subscribers.
///
/// @param filter the filter, including `$share/` and the group if it is shared, but without
///   `$exclusive/`
/// @param subscribers the number of subscribed sessions, including sessions of offline clients
/// @param kept how many of these sessions outlive their connection
public record FilterState(String filter, int subscribers, int kept) {}
