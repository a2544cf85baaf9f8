package io.relais.node.extension;

import io.relais.spi.Authenticator;
import io.relais.spi.Authorizer;
import io.relais.spi.Interceptor;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The objects that an embedding program passes to a node directly, instead of through the
/// configuration. They are treated as a plugin named [#NAME]. The program is responsible for
/// closing them.
///
/// @param tls the TLS context for listeners with `tls.from-program`
/// @param holdsClients whether clients, bridges and sources wait for
///   [io.relais.node.Node#admitClients]
public record HostExtensions(
    List<Authenticator> authenticators,
    List<Authorizer> authorizers,
    List<Interceptor> interceptors,
    @Nullable SSLContext tls,
    boolean holdsClients) {
  public static final String NAME = "application";
  public static final HostExtensions NONE =
      new HostExtensions(List.of(), List.of(), List.of(), null, false);

  public HostExtensions {
    authenticators = List.copyOf(authenticators);
    authorizers = List.copyOf(authorizers);
    interceptors = List.copyOf(interceptors);
  }
}
