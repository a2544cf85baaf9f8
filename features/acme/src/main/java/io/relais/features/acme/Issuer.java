package io.relais.features.acme;

import io.relais.formats.tls.Identity;
import java.security.KeyPair;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Gives out certificates.
interface Issuer {
  /// The longest time that [#order] takes.
  Duration timeout();

  /// @param account the issuer creates its account, or finds it again
  Identity order(KeyPair account) throws ExecutionException, TimeoutException, InterruptedException;

  /// Why an order has failed.
  String explain(Throwable failure);
}
