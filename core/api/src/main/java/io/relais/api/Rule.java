package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// An access rule, which allows or denies publishing, subscribing or connecting with a client ID.
/// The first matching rule in the list decides. `GET /api/v1/authorization/rules` lists the rules,
/// and `PUT /api/v1/authorization/rules` replaces them with up to 10,000 rules, in a request of up
/// to 1 MiB.
///
/// @param effect The decision if the rule matches: `allow` or `deny`. Required, so it must not be
///   null.
/// @param action The action that the rule applies to: `publish`, `subscribe`, `connect` or `all`.
///   `all` covers publishing and subscribing, but not connecting. If null or omitted, it is `all`.
/// @param filter The topic filter, in which `%u` stands for the user name and `%c` for the client
///   ID. It must be null or omitted in a `connect` rule, and is required in all other rules.
/// @param username The user name that the client must have. An empty string matches only anonymous
///   clients. If null or omitted, any client matches.
/// @param clientId The client ID that the client must have. In a `connect` rule, `%u` stands for
///   the user name, and a trailing `*` matches any suffix. If null or omitted, any client ID
///   matches.
/// @param address The IP address or range that the client must connect from, such as `10.0.0.0/8`.
///   If null or omitted, any address matches.
/// @param certificate The common name that the client's certificate must have. If null or omitted,
///   any client matches, with or without a certificate.
/// @param group The group that the client must belong to. If null or omitted, any client matches.
/// @param maxQos The highest QoS that the rule applies to: 0, 1 or 2. If null or omitted, it is 2.
///   Not used in a `connect` rule.
/// @param retain The RETAIN flag that a published message must have. If null or omitted, both
///   retained and non-retained messages match. Not allowed in a `connect` rule.
/// @param listener The name of the listener that the client must be connected to. If null or
///   omitted, any listener matches.
public record Rule(
    @Nullable String effect,
    @Nullable String action,
    @Nullable String filter,
    @Nullable String username,
    @Nullable String clientId,
    @Nullable String address,
    @Nullable String certificate,
    @Nullable String group,
    @Nullable Integer maxQos,
    @Nullable Boolean retain,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String listener) {
  /// Creates a rule that applies to all listeners.
  public Rule(
      @Nullable String effect,
      @Nullable String action,
      @Nullable String filter,
      @Nullable String username,
      @Nullable String clientId,
      @Nullable String address,
      @Nullable String certificate,
      @Nullable String group,
      @Nullable Integer maxQos,
      @Nullable Boolean retain) {
    this(
        effect,
        action,
        filter,
        username,
        clientId,
        address,
        certificate,
        group,
        maxQos,
        retain,
        null);
  }
}
