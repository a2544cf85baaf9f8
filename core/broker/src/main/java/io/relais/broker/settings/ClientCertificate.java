package io.relais.broker.settings;

/// Whether clients need a certificate.
public enum ClientCertificate {
  NONE,
  OPTIONAL,
  REQUIRED
}
