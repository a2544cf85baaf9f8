package io.relais.plugins.psk;

import io.relais.broker.listener.PskEngine;
import io.relais.broker.listener.PskSettings;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.Consumer;
import org.bouncycastle.tls.crypto.TlsCrypto;
import org.bouncycastle.tls.crypto.impl.bc.BcTlsCrypto;
import org.jspecify.annotations.Nullable;

/// TLS 1.2 with pre-shared keys from a [KeyFile].
public record BouncyCastlePsk() implements PskEngine {
  @Override
  public Server open(PskSettings settings, Consumer<String> warnings) throws IOException {
    return new FileServer(
        new KeyFile(settings.file(), warnings),
        settings.hint(),
        new BcTlsCrypto(new SecureRandom()));
  }

  private record FileServer(KeyFile keys, @Nullable String hint, TlsCrypto crypto)
      implements Server {
    @Override
    public Session accept() {
      return new PskSession(new Negotiation(crypto, hint, keys::key));
    }

    @Override
    public void watch(Runnable onChange) {
      keys.watch(onChange);
    }

    @Override
    public void close() {
      keys.close();
    }
  }
}
