package io.relais.broker.listener;

/// Whether clients need a certificate.
public enum ClientCertificate {
  NONE,
  OPTIONAL,
  REQUIRED
}
