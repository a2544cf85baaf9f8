package io.relais.node.config;

import io.relais.broker.rewrite.RewriteRule;
import io.relais.spi.Key;
import io.relais.spi.Violations;

/// A topic rewrite rule.
public record RewriteConfiguration(
    @Key(
            value =
                "What the rule applies to: topics that clients publish to (including wills),"
                    + " filters that they subscribe to, or both.",
            defaultValue = "all")
        RewriteAction action,
    @Key(
            "Topics that the rule applies to, as a topic filter like `y/+/z/#`. For subscriptions,"
                + " Relais matches the client's filter as if it were a topic. For `source-topic`, `regex` and"
                + " `destination`, Relais ignores the `$share/<group>/`, `$exclusive/` and `$delayed/<seconds>/` prefixes.")
        String sourceTopic,
    @Key(
            "Regular expression that Relais searches for in the topic, in RE2 syntax. Up to 1024"
                + " characters.")
        String regex,
    @Key(
            "The new topic. `$1` to `$9` insert groups of `regex`, `%u` the user name and `%c` the"
                + " client ID.")
        String destination) {

  public RewriteConfiguration {
    Violations violations = new Violations();
    String source = RewriteRule.problemWithSource(sourceTopic);
    violations.require(
        source == null, "source-topic", "is '%s': %s".formatted(sourceTopic, source));
    String expression = RewriteRule.problemWithRegex(regex);
    violations.require(expression == null, "regex", String.valueOf(expression));
    String destinationProblem = RewriteRule.problemWithDestination(destination, regex);
    violations.require(
        destinationProblem == null,
        "destination",
        "is '%s' and %s".formatted(destination, destinationProblem),
        "regex");
    violations.throwIfAny();
  }

  public RewriteRule rule() {
    return new RewriteRule(
        switch (action) {
          case PUBLISH -> RewriteRule.Action.PUBLISH;
          case SUBSCRIBE -> RewriteRule.Action.SUBSCRIBE;
          case ALL -> RewriteRule.Action.ALL;
        },
        sourceTopic,
        regex,
        destination);
  }
}
