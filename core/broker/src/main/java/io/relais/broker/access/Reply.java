package io.relais.broker.access;

import java.util.function.Consumer;

/// Receives the [Answer] of an authentication source. It must be called exactly once, even if the
/// answer is no longer needed, because the call releases the memory of the login.
@FunctionalInterface
public interface Reply extends Consumer<Answer> {
  @Override
  void accept(Answer answer);

  /// Whether the client is still connected. If not, a source can skip its work and respond with
  /// [Answer#LEFT]. May be called from any thread.
  default boolean isWanted() {
    return true;
  }

  /// Returns a reply for the same client that passes the answer to another handler.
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
