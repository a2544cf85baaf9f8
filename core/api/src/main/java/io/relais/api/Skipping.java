package io.relais.api;

/// A skip that has begun. The last failures show what it drops.
///
/// @param count how many messages it drops at most
public record Skipping(int count) {}
