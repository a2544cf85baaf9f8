package io.relais.features.acme;

import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests to a certificate authority (RFC 8555). None of them waits for a change.
interface Issuer {
  /// A request has failed. It may have had its effect all the same.
  class Failure extends IOException {
    /// What the authority has asked for; not positive: nothing.
    final Duration pause;

    Failure(String reason, Duration pause) {
      super(reason);
      this.pause = pause;
    }
  }

  /// The authority has no account for this key, and creates one only with external account binding.
  final class AccountRequired extends Failure {
    AccountRequired() {
      super("this CA requires acme.eab-kid and acme.eab-hmac-key", Duration.ZERO);
    }
  }

  /// What the authority says about an order.
  sealed interface OrderState {}

  /// @param proof for the next domain that is not validated
  record Pending(Solver.Proof proof, Duration pause) implements OrderState {}

  record Ready() implements OrderState {}

  record Processing(Duration pause) implements OrderState {}

  record Valid(List<X509Certificate> chain) implements OrderState {}

  record Invalid(String why) implements OrderState {}

  /// It has no such order for this account.
  record Unknown(String why) implements OrderState {}

  record Window(Instant start, Instant end) {}

  /// @param window in which to renew (RFC 9773); null: this authority does not say
  /// @param now by its clock; null: unknown
  /// @param pause before the next question; not positive: any
  record Advice(@Nullable Window window, @Nullable Instant now, Duration pause) {}

  /// @param account the issuer creates its account, or finds it again
  /// @return the URL of the new order
  String create(KeyPair account, @Nullable X509Certificate replaces)
      throws Failure, InterruptedException;

  /// Looks for an existing account, and creates none.
  boolean hasAccount(KeyPair account) throws Failure, InterruptedException;

  OrderState inspect(KeyPair account, String order) throws Failure, InterruptedException;

  /// Lets the authority look for the proof.
  void validate(KeyPair account, Solver.Proof proof) throws Failure, InterruptedException;

  /// Finalizes an order that is ready.
  void sign(KeyPair account, String order, KeyPair key) throws Failure, InterruptedException;

  Advice advise(X509Certificate certificate) throws Failure, InterruptedException;
}
