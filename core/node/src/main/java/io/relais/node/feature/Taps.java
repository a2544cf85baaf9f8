package io.relais.node.feature;

import io.relais.broker.administration.Messages;
import io.relais.broker.routing.Tap;
import io.relais.broker.settings.AckLevel;
import io.relais.storage.Message;
import io.relais.storage.State.RetainedPage;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Lets a feature receive and publish messages without being a client. See [Messages].
public interface Taps {
  void tap(String filter, Tap tap);

  void untap(String filter, Tap tap);

  CompletableFuture<RetainedPage> retained(String filter, @Nullable String after, int limit);

  CompletableFuture<AckLevel> publish(Message message);

  long linksOpened();

  static Taps of(Messages messages) {
    return new Taps() {
      @Override
      public void tap(String filter, Tap tap) {
        messages.tap(filter, tap);
      }

      @Override
      public void untap(String filter, Tap tap) {
        messages.untap(filter, tap);
      }

      @Override
      public CompletableFuture<RetainedPage> retained(
          String filter, @Nullable String after, int limit) {
        return messages.retained(filter, after, limit);
      }

      @Override
      public CompletableFuture<AckLevel> publish(Message message) {
        return messages.publish(message);
      }

      @Override
      public long linksOpened() {
        return messages.linksOpened();
      }
    };
  }
}
