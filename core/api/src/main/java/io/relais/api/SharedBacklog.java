package io.relais.api;

/// The queue of a shared group whose last persistent member is one client. When that client leaves
/// the group, the messages go to its connected members, or are dropped if it has none. Listed by
/// `GET /api/v1/clients/{clientId}/shared-backlogs`.
///
/// @param filter The group's topic filter, including `$share/GROUP/`.
/// @param messages The number of messages in the group's queue.
public record SharedBacklog(String filter, long messages) {}
