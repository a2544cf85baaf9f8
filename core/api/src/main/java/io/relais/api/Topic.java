package io.relais.api;

/// A topic filter that at least one client has subscribed to. Listed by `GET /api/v1/topics`.
///
/// @param filter The topic filter. It includes the `$share/GROUP/` prefix of a shared subscription,
///   but not an `$exclusive/` prefix.
/// @param subscribers The number of subscribed sessions on all nodes, including offline sessions.
/// @param kept The number of subscribed sessions that are persistent.
public record Topic(String filter, int subscribers, int kept) {}
