/// The requests and responses of the REST API (`/api/v1`) as records, and a small client that sends
/// them.
///
/// ```java
/// import io.relais.api.ApiClient;
/// import io.relais.api.Overview;
/// import java.io.IOException;
/// import java.net.URI;
///
/// class PrintUptime {
///   public static void main(String[] args) throws IOException {
///     try (var api = new ApiClient(URI.create("http://127.0.0.1:18083"))) {
///       api.signIn("admin", System.getenv("ADMIN_PASSWORD"));
///       Overview overview = api.call("GET", "/api/v1/metrics", null, Overview.class);
///       System.out.println(overview.node() + ": up for " + overview.uptimeSeconds() + " s");
///     }
///   }
/// }
/// ```
///
/// Start with [io.relais.api.ApiClient]. The name of a record component is the name of its JSON
/// field, and a nullable component may be absent from the JSON. A node lists its endpoints at
/// `/api/v1/openapi.json`, and the guide is `docs/api.md`.
///
/// This package is published: code that compiles against it keeps working in every later release.
@NullMarked
package io.relais.api;

import org.jspecify.annotations.NullMarked;
