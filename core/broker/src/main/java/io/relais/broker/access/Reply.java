package io.relais.broker.access;

import java.util.function.Consumer;

/// Receives the [Answer] of a source. It must be called exactly once, even if nobody needs the
/// answer any more, because it releases the memory of the login.
@FunctionalInterface
public interface Reply extends Consumer<Answer> {
  @Override
  void accept(Answer answer);

  /// Whether the client is still connected. If not, a source can skip its work and return
  /// [Answer#LEFT]. Any thread.
  default boolean isWanted() {
    return true;
  }

  /// A reply for the same client that handles the answer differently.
  default Reply with(Consumer<Answer> handler) {
    Reply original = this;
    return new Reply() {
      @Override
      public void accept(Answer answer) {
        handler.accept(answer);
      }

      @Override
      public boolean isWanted() {
        return original.isWanted();
      }
    };
  }
}
