package io.relais.broker;

import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.rewrite.RewriteRule]
@Deprecated
public record RewriteRule(Action action, String source, String regex, String destination) {
  public static final int RULES_MAX = io.relais.broker.rewrite.RewriteRule.RULES_MAX;
  public static final int REGEX_LENGTH_MAX = io.relais.broker.rewrite.RewriteRule.REGEX_LENGTH_MAX;

  public enum Action {
    PUBLISH,
    SUBSCRIBE,
    ALL
  }

  public static @Nullable String problemWithSource(String source) {
    return io.relais.broker.rewrite.RewriteRule.problemWithSource(source);
  }

  public static @Nullable String problemWithRegex(String regex) {
    return io.relais.broker.rewrite.RewriteRule.problemWithRegex(regex);
  }

  public static @Nullable String problemWithDestination(String destination, String regex) {
    return io.relais.broker.rewrite.RewriteRule.problemWithDestination(destination, regex);
  }
}
