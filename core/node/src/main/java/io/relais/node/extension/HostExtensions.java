package io.relais.node.extension;

import io.relais.spi.Authenticator;
import io.relais.spi.Authorizer;
import io.relais.spi.Interceptor;
import java.util.List;

/// What a program that embeds a node gives it as objects, and not through the configuration. They
/// count as the plugin [#NAME]. The program closes them.
public record HostExtensions(
    List<Authenticator> authenticators,
    List<Authorizer> authorizers,
    List<Interceptor> interceptors) {
  public static final String NAME = "application";
  public static final HostExtensions NONE = new HostExtensions(List.of(), List.of(), List.of());

  public HostExtensions {
    authenticators = List.copyOf(authenticators);
    authorizers = List.copyOf(authorizers);
    interceptors = List.copyOf(interceptors);
  }
}
