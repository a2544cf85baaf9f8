package io.relais.broker;

import io.relais.broker.access.Client;
import io.relais.broker.released.Conversion;
import io.relais.protocol.SubscriptionFilter;
import java.util.List;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.rewrite.Rewrites]
@Deprecated
public final class Rewrites {
  public static final Rewrites NONE = new Rewrites(List.of());

  public sealed interface Outcome {
    record Same() implements Outcome {}

    record Other(String topic, int rule) implements Outcome {}

    record Refused(String why, int rule) implements Outcome {}
  }

  final io.relais.broker.rewrite.Rewrites successor;

  public Rewrites(List<RewriteRule> rules) {
    successor =
        new io.relais.broker.rewrite.Rewrites(
            Conversion.each(io.relais.broker.rewrite.RewriteRule.class, rules));
  }

  public List<RewriteRule> rules() {
    return Conversion.each(RewriteRule.class, successor.rules());
  }

  public boolean isEmpty() {
    return successor.isEmpty();
  }

  public Outcome ofTopic(String topic, Client client) {
    return convert(successor.ofTopic(topic, client));
  }

  public Outcome ofFilter(SubscriptionFilter filter, Client client) {
    return convert(successor.ofFilter(filter, client));
  }

  private static Outcome convert(io.relais.broker.rewrite.Rewrites.Outcome outcome) {
    return switch (outcome) {
      case io.relais.broker.rewrite.Rewrites.Outcome.Same unused -> new Outcome.Same();
      case io.relais.broker.rewrite.Rewrites.Outcome.Other(String topic, int rule) ->
          new Outcome.Other(topic, rule);
      case io.relais.broker.rewrite.Rewrites.Outcome.Refused(String reason, int rule) ->
          new Outcome.Refused(reason, rule);
    };
  }
}
