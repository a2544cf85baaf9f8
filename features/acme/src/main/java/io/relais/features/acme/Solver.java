package io.relais.features.acme;

import java.io.IOException;
import org.shredzone.acme4j.challenge.Challenge;

/// Shows the authority that a domain is ours.
interface Solver {
  /// The type of its challenges, like `http-01`.
  String type();

  /// Returns when the authority can see the answer.
  void present(String domain, Challenge challenge) throws IOException, InterruptedException;

  /// Also called if [#present] has failed.
  void cleanUp(String domain, Challenge challenge) throws IOException, InterruptedException;

  /// What to check if the authority does not see the answer.
  String advice(String domain);
}
