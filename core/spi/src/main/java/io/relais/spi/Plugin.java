package io.relais.spi;

import java.util.List;

/// The entry point of a plugin, which gives the plugin a name and lists its extensions.
///
/// To install a plugin, list its class in `META-INF/services/io.relais.spi.Plugin`. Then put its
/// jar into the folder given by the `plugins` setting, or on the class path of an embedded broker.
/// The class must be public and have a public constructor without parameters. An application can
/// also pass an instance to the builder of an embedded broker.
///
/// # Lifecycle
///
/// Relais creates the plugin with [java.util.ServiceLoader] when it loads the configuration at
/// startup, and reads [#name] and [#extensions]. It calls [#onStart] before the first client
/// connects, and [#onStop] at shutdown. A configuration reload calls neither method, and installing
/// or replacing a jar requires a restart.
///
/// Each node of a cluster has its own instance, so all nodes need the same jars. Tools that only
/// validate the configuration, such as `relais config check`, create the plugin but do not start
/// it.
///
/// # Threads
///
/// [#onStart] and [#onStop] run on threads that Relais reserves for this plugin, and may block. The
/// time limit is one minute for `onStart` and five seconds for `onStop`. Relais interrupts a call
/// that exceeds its limit.
///
/// # Failures
///
/// The node does not start if the plugin cannot be loaded, if its name is invalid or already in
/// use, or if [#onStart] throws or times out. A failure of [#onStop] does not prevent the shutdown.
///
/// When the plugin or one of its extensions throws an unexpected exception or times out, Relais
/// records a *plugin failure*. It increments `relais_plugin_failures_total` or
/// `relais_plugin_timeouts_total`, raises the `plugin-failing` alarm, and logs the failure at most
/// once every ten seconds per plugin. Each extension interface describes which exceptions are
/// expected.
public interface Plugin {
  /// Returns the name that identifies this plugin in logs, metrics and the dashboard.
  ///
  /// @return 1 to 64 lower-case letters, digits and hyphens, not starting with a hyphen. The name
  ///   must be unique among the plugins of a node.
  String name();

  /// Returns the extensions that this plugin provides. An extension runs only if the configuration
  /// enables it.
  ///
  /// @return The extensions. The list may be empty.
  List<Extension> extensions();

  /// Called once at startup, before the first client connects, even if the configuration enables
  /// none of this plugin's extensions. The default implementation does nothing.
  ///
  /// Extensions must not rely on this method having run: Relais opens the configured
  /// authenticators, authorizers and interceptors before it, and sinks may already be running.
  ///
  /// @param broker The node that runs this plugin. The plugin may keep the reference.
  /// @throws Exception To prevent the node from starting.
  default void onStart(Broker broker) throws Exception {}

  /// Called once after the node has stopped, if [#onStart] returned normally. The [Broker] can no
  /// longer be used at this point. The default implementation does nothing.
  default void onStop() {}
}
