package io.relais.node.extension;

import io.relais.spi.Authenticator;
import io.relais.spi.Authorizer;
import io.relais.spi.Extension;
import io.relais.spi.Interceptor;
import io.relais.spi.Sink;
import io.relais.spi.Source;
import java.util.Locale;
import java.util.stream.Stream;

/// The kind of an extension.
public enum ExtensionKind {
  SINK(Sink.Settings.class),
  SOURCE(Source.Settings.class),
  AUTHENTICATOR(Authenticator.Settings.class),
  AUTHORIZER(Authorizer.Settings.class),
  INTERCEPTOR(Interceptor.Settings.class),
  /// An extension that only Relais itself provides, such as the disk store.
  OTHER(Record.class);

  final Class<?> settings;

  ExtensionKind(Class<?> settings) {
    this.settings = settings;
  }

  public static ExtensionKind of(Extension extension) {
    return Stream.of(values())
        .filter(kind -> kind.settings.isAssignableFrom(extension.settings()))
        .findFirst()
        .orElse(OTHER);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
