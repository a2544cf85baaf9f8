package io.relais.broker.listener;

/// What a PROXY header must report about a client. Each level includes the requirements of the
/// levels before it.
public enum ProxyTls {
  OPTIONAL,
  /// The client uses TLS to the proxy.
  REQUIRED,
  /// The proxy has verified the client's certificate.
  CLIENT_CERTIFICATE,
  /// The certificate has a common name, which becomes the client's user name.
  USERNAME_FROM_CN
}
