package io.relais.api;

/// What an import has done.
///
/// @param points in the file, also those that the history had already
/// @param rejected points of the rule that reached a limit of the history meanwhile
public record HistoryImport(long points, long rejected) {}
