package io.relais.features.acme;

import java.io.IOException;

/// Solves ACME challenges, which prove to the CA that the operator controls a domain.
interface Solver {
  /// The response to a challenge, which is published as a file or a DNS record for the CA to check.
  ///
  /// @param challenge the URL of the challenge
  /// @param name the name of the file or DNS record
  record Proof(String type, String challenge, String name, String value) {}

  /// The type of challenge that this solver handles, such as `http-01`.
  String type();

  /// Publishes the challenge response (a file or DNS record), and returns once the CA can see it.
  void present(Proof proof) throws IOException, InterruptedException;

  /// Removes the published challenge response. Also called if [#present] has failed.
  void cleanUp(Proof proof) throws IOException, InterruptedException;

  /// Returns advice on what to check if the CA cannot see the challenge response for this domain.
  String advice(String domain);
}
