package io.relais.spi;

/// Describes one extension that a [Plugin] provides, such as a sink or an authenticator.
///
/// An extension is defined by its settings: a record whose components are annotated with [Key]. The
/// interface that the record implements determines the kind of extension, and where operators
/// configure it:
///
/// - [Sink.Settings]: an entry of `telemetry.sinks` with `type: NAME`
/// - [Source.Settings]: an entry of `telemetry.sources` with `type: NAME`
/// - [Authenticator.Settings]: the section `authentication.NAME`
/// - [Authorizer.Settings]: the section `authorization.NAME`
/// - [Interceptor.Settings]: the section `interceptors.NAME`
///
/// # Lifecycle
///
/// Relais creates a new settings record whenever it loads or validates the configuration, so many
/// of these instances are discarded without being opened. To run the extension, Relais calls the
/// record's `open` method.
///
/// # Threads
///
/// The record's constructor runs on the thread that reads the configuration. It must not block or
/// open any resources.
///
/// # Failures
///
/// Validate the values in the record's constructor with [Violations]. If the constructor throws,
/// the configuration is invalid: the node does not start, or rejects the change and keeps its
/// current configuration. The node also does not start if the record implements none of the
/// interfaces above, or if two extensions of the same kind have the same name.
///
/// @param name The `NAME` in the configuration: 1 to 64 lower-case letters, digits and hyphens, not
///   starting with a hyphen.
/// @param title A short title for the dashboard and the configuration reference, such as
///   `PostgreSQL`.
/// @param settings The class of the settings record. It does not have to be public.
public record Extension(String name, String title, Class<? extends Record> settings) {}
