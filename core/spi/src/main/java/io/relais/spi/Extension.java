package io.relais.spi;

/// One thing that a plugin offers. Its settings are a record whose components have a [Key]. The
/// interface that the record implements decides where the keys go:
///
/// - [Sink.Settings]: an entry of `telemetry.sinks` with `type: NAME`
/// - [Source.Settings]: an entry of `telemetry.sources` with `type: NAME`
/// - [Authenticator.Settings]: the section `authentication.NAME`
/// - [Authorizer.Settings]: the section `authorization.NAME`
/// - [Interceptor.Settings]: the section `interceptors.NAME`
///
/// The record's constructor checks the values, see [Violations]. It must not wait or open anything.
///
/// @param name lower-case letters, digits and `-`
/// @param title a few words for the dashboard and the reference, like `PostgreSQL`
/// @param settings the record
public record Extension(String name, String title, Class<? extends Record> settings) {}
