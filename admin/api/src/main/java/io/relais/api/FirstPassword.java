package io.relais.api;

/// What a page that signs people in may tell them.
///
/// @param known whether `admin` gets in with the password `public`, from where one asks, to set
///   another one
public record FirstPassword(boolean known) {}
