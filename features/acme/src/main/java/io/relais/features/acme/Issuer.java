package io.relais.features.acme;

import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests to a certificate authority (RFC 8555). None of them waits for the CA to finish
/// processing.
interface Issuer {
  /// Thrown when a request fails. The request may still have taken effect.
  class RequestFailedException extends IOException {
    /// The delay that the CA has requested before a retry. Zero or negative if it has requested
    /// none.
    final Duration pause;

    RequestFailedException(String reason, Duration pause) {
      super(reason);
      this.pause = pause;
    }
  }

  /// The CA has no account for this key, and creates one only with external account binding.
  final class AccountRequiredException extends RequestFailedException {
    AccountRequiredException() {
      super("this CA requires acme.eab-kid and acme.eab-hmac-key", Duration.ZERO);
    }
  }

  /// The state of an order, as reported by the CA.
  sealed interface OrderState {}

  /// An order that is waiting for a domain to be validated.
  ///
  /// @param proof the challenge response (a file or DNS record) to publish for the next domain that
  ///   is not validated yet
  record Pending(Solver.Proof proof, Duration pause) implements OrderState {}

  record Ready() implements OrderState {}

  record Processing(Duration pause) implements OrderState {}

  record Valid(List<X509Certificate> chain) implements OrderState {}

  record Invalid(String reason) implements OrderState {}

  /// The CA does not know this order for this account.
  record Unknown(String reason) implements OrderState {}

  record Window(Instant start, Instant end) {}

  /// @param window the suggested renewal window (RFC 9773), or null if the CA does not provide one
  /// @param now the current time on the CA's clock, or null if unknown
  /// @param pause the minimum delay before polling again, if positive
  record Advice(@Nullable Window window, @Nullable Instant now, Duration pause) {}

  /// @param account the account key. The issuer creates the account, or looks up the existing one
  /// @return the URL of the new order
  String create(KeyPair account, @Nullable X509Certificate replaces)
      throws RequestFailedException, InterruptedException;

  /// Whether the CA has an account for this key. Never creates an account.
  boolean hasAccount(KeyPair account) throws RequestFailedException, InterruptedException;

  OrderState inspect(KeyPair account, String order)
      throws RequestFailedException, InterruptedException;

  /// Requests that the CA verify a published challenge response (a file or DNS record).
  void validate(KeyPair account, Solver.Proof proof)
      throws RequestFailedException, InterruptedException;

  /// Finalizes an order that is ready.
  void sign(KeyPair account, String order, KeyPair key)
      throws RequestFailedException, InterruptedException;

  Advice advise(X509Certificate certificate) throws RequestFailedException, InterruptedException;
}
