package io.relais.node.config;

/// Which part of a client certificate becomes the user name.
public enum UsernameFrom {
  NONE,
  /// The common name of the certificate's subject.
  CN,
  /// The first subject alternative name that is a DNS name. `URI` and `EMAIL` work the same way for
  /// their types.
  DNS,
  URI,
  EMAIL,
  SUBJECT,
  FIRST_CN
}
