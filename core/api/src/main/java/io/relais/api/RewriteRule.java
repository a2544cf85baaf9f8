package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A rule that rewrites the topics that clients publish or subscribe to. The first matching rule
/// applies. `GET /api/v1/rewrite` lists the rules, and `PUT /api/v1/rewrite` replaces them with up
/// to 100 rules.
///
/// @param action The requests that the rule applies to: `publish` (including wills), `subscribe`
///   (including unsubscribe requests) or `all`. If null or omitted, it is `all`.
/// @param sourceTopic A topic filter that selects the topics to rewrite. Required, so it must not
///   be null.
/// @param regex A regular expression in RE2 syntax, which must match somewhere in the topic.
///   Required, so it must not be null.
/// @param destination The new topic. `$1` to `$9` insert the capture groups of `regex`, `%u` the
///   user name, and `%c` the client ID. Required, so it must not be null.
public record RewriteRule(
    @Nullable String action,
    @Nullable String sourceTopic,
    @Nullable String regex,
    @Nullable String destination) {}
