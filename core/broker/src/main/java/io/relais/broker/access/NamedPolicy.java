package io.relais.broker.access;

/// A policy besides the access rules.
///
/// @param name for explanations, like `authorization.office-hours`
public record NamedPolicy(String name, Policy policy) {}
