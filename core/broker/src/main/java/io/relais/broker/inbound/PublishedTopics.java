package io.relais.broker.inbound;

import io.relais.broker.client.SessionStatus;
import io.relais.broker.limit.MessageLimits;
import io.relais.broker.rewrite.LiveRewrites;
import io.relais.broker.rewrite.Rewriter;
import io.relais.broker.rewrite.Rewrites;
import io.relais.broker.routing.Route;
import io.relais.broker.routing.RouteCache;
import io.relais.broker.settings.BrokerSettings;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.PublishView;
import io.relais.protocol.ReasonCode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Finds the topic and its subscribers (`Route`) for each message that a client publishes. It
/// resolves topic aliases and applies rewrite rules.
///
/// Owner: the session's loop. Limits: [LimitsConfiguration#topicAlias] aliases. They count against
/// the client's [ClientMemory], as does the cache of rewritten topics.
public final class PublishedTopics {
  private static final int ALIAS_BYTES = 24;

  /// A longer topic is not remembered for the next PUBLISH, because that memory is not charged.
  static final int LAST_TOPIC_BYTES_MAX = 512;

  private final SessionStatus session;
  private final BrokerSettings settings;
  private final LiveRewrites rewrites;
  private final RouteCache routes;
  private byte @Nullable [] @Nullable [] aliases;
  private @Nullable Route last;
  private @Nullable Rewriter rewriter; // null if no topics need rewriting
  private boolean rewritten;
  private @Nullable String refusal;

  public PublishedTopics(
      SessionStatus session, BrokerSettings settings, LiveRewrites rewrites, RouteCache routes) {
    this.session = session;
    this.settings = settings;
    this.rewrites = rewrites;
    this.routes = routes;
    onRewrites();
  }

  /// Called when the connection has ended.
  void end() {
    aliases = null;
  }

  /// Called when the topic rewrite rules have changed, or the client's user name may have changed.
  /// The rules can insert that name into topics.
  void onRewrites() {
    Rewrites rules = rewrites.now();
    if (rewriter != null) {
      session.memory().charge(-rewriter.cachedBytes());
    }
    rewriter =
        rules.isEmpty() && session.client().mount() == null
            ? null
            : new Rewriter(rules, session.client());
    rewritten = false;
    refusal = null;
  }

  /// Whether the last topic was rewritten.
  boolean isRewritten() {
    return rewritten;
  }

  /// Why the last topic could not be rewritten; null if there was no problem.
  @Nullable String refusal() {
    return refusal;
  }

  Route route(PublishView view) throws MalformedPacket {
    int alias = view.topicAlias();
    byte[] array = view.array();
    int start = view.topicStart();
    int end = view.topicEnd();
    if (alias != 0) {
      byte[] known = alias(alias, array, start, end, view);
      if (known != null) {
        array = known;
        start = 0;
        end = known.length;
      }
    }
    if (rewriter != null) {
      byte[] other = rewrite(rewriter, view, array, start, end);
      if (other != null) {
        array = other;
        start = 0;
        end = other.length;
      }
    }
    Route before = last;
    if (before != null && before.hasTopic(array, start, end) && routes.isValid(before)) {
      return before;
    }
    Route route = routes.find(array, start, end);
    if (route == null) {
      if (array == view.array()) {
        view.checkTopic();
      }
      byte[] bytes = Arrays.copyOfRange(array, start, end);
      String topic = new String(bytes, StandardCharsets.UTF_8);
      checkLevels(topic);
      route = routes.of(topic, bytes);
    }
    last = end - start <= LAST_TOPIC_BYTES_MAX ? route : null;
    return route;
  }

  /// @return the new topic, or null if it does not change
  private byte @Nullable [] rewrite(
      Rewriter activeRewriter, PublishView view, byte[] array, int start, int end)
      throws MalformedPacket {
    Rewriter.Known known = activeRewriter.find(array, start, end);
    if (known == null) {
      if (array == view.array()) {
        view.checkTopic();
      }
      known = activeRewriter.of(array, start, end);
      cache(activeRewriter, known);
    }
    rewritten = known.to() != null;
    refusal = known.refused();
    return known.to();
  }

  private void cache(Rewriter in, Rewriter.Known known) {
    if (known.isWorthCaching() && session.memory().take(known.heapBytes())) {
      session.memory().charge(-in.cache(known));
    }
  }

  /// @return the topic of the alias, or null if the PUBLISH contains the topic
  private byte @Nullable [] alias(int alias, byte[] array, int start, int end, PublishView view)
      throws MalformedPacket {
    int maxAlias = settings.limits().topicAlias();
    if (alias > maxAlias) { // [MQTT-3.2.2-17]
      throw new MalformedPacket(
          ReasonCode.TOPIC_ALIAS_INVALID,
          "Topic alias " + alias + " is above the maximum of " + maxAlias);
    }
    byte @Nullable [] @Nullable [] table = aliases;
    if (table == null) {
      table = new byte[maxAlias + 1][];
      session.memory().charge((long) Integer.BYTES * maxAlias);
      aliases = table;
    }
    if (end > start) {
      view.checkTopic();
      byte[] before = table[alias];
      int growth = end - start - (before == null ? -ALIAS_BYTES : before.length);
      if (growth <= 0) {
        session.memory().charge(growth);
      } else if (!session.memory().take(growth)) {
        throw new MalformedPacket(
            ReasonCode.QUOTA_EXCEEDED,
            "There is no memory for more topic aliases; use shorter topics, or no alias");
      }
      table[alias] = Arrays.copyOfRange(array, start, end);
      return null;
    }
    byte[] known = table[alias];
    if (known == null) {
      throw new MalformedPacket(
          ReasonCode.PROTOCOL_ERROR, "Topic alias " + alias + " was never set on this connection");
    }
    return known;
  }

  private void checkLevels(String topic) throws MalformedPacket {
    String problem = MessageLimits.problemWithLevels(topic, settings.limits().topicLevels());
    if (problem != null) {
      throw new MalformedPacket(ReasonCode.TOPIC_NAME_INVALID, problem);
    }
  }
}
