/// The requests and responses of the Relais REST API as records, and a client for that API.
open module relais.api {
  requires transitive java.net.http;
  requires transitive tools.jackson.databind;
  requires static org.jspecify;

  exports io.relais.api;
}
