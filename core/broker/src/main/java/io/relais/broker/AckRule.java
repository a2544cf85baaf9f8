package io.relais.broker;

/// The acknowledgement level for the topics that match a filter.
///
/// @param filter a valid filter, without `$share` and similar prefixes
public record AckRule(String filter, AckLevel level) {}
