// The module is named relais.api because that was the automatic module name of the 1.0.0 jar.
// Programs that require the module by this name therefore keep working.

/// The requests and responses of the Relais REST API as records, and a client for that API.
open module relais.api {
  requires transitive java.net.http;
  requires transitive tools.jackson.databind;
  requires static org.jspecify;

  exports io.relais.api;
}
