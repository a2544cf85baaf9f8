package io.relais.broker.listener;

/// What a PROXY header must report about a client. Each demands what those before it demand.
public enum ProxyTls {
  OPTIONAL,
  /// It uses TLS to the proxy.
  REQUIRED,
  /// The proxy has verified its certificate.
  CLIENT_CERTIFICATE,
  /// The certificate has a common name, which is its user name.
  USERNAME_FROM_CN
}
