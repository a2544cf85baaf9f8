package io.relais.plugins.redis;

import io.relais.connectors.Remote;
import io.relais.connectors.directory.Links;
import io.relais.connectors.permissions.PermissionRow;
import io.relais.connectors.permissions.PermissionSource;
import io.relais.connectors.permissions.Permissions;
import io.relais.connectors.permissions.TopicQuestion;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads a client's topic permissions from Redis.
///
/// Owner: any thread. Calls may block.
final class RedisPermissions implements PermissionSource {
  private final Remote remote;
  private final @Nullable String key;
  private final Links<Jedis> links;

  /// @param key the key template of the EMQX-style hash, or null to use the sets of
  ///   mosquitto-go-auth
  RedisPermissions(Remote remote, @Nullable String key) {
    this.remote = remote;
    this.key = key;
    links = new Links<>(remote, Redis::connect, Redis::close);
  }

  @Override
  public List<String> dependsOn() {
    return key == null
        ? List.of("username", "action")
        : TopicQuestion.namesIn(key, TopicQuestion.IN_QUERIES);
  }

  @Override
  public Permissions fetch(TopicQuestion request) throws IOException {
    return links.runQuery(redis -> fetch(redis, request), () -> true);
  }

  private Permissions fetch(Jedis redis, TopicQuestion request) throws IOException {
    try {
      if (key == null) {
        return new Permissions.Each(
            request.accesses().stream()
                .map(access -> ofSets(redis, request.value("username"), access))
                .toList());
      }
      String hashKey = request.fill(key);
      Permissions.requireFew(redis.hlen(hashKey));
      return new Permissions.Rows(
          redis.hgetAll(hashKey).entrySet().stream()
              .map(entry -> row(entry.getKey(), entry.getValue()))
              // deny rules first, because a hash has no order
              .sorted(Comparator.comparing(PermissionRow::allows))
              .toList());
    } catch (JedisException e) {
      throw remote.failure(e);
    }
  }

  private static Permissions.Rows ofSets(Jedis redis, String username, int access) {
    List<String> sets =
        access == TopicQuestion.SUBSCRIBE
            ? List.of(":sacls")
            : List.of(access == TopicQuestion.READ ? ":racls" : ":wacls", ":rwacls");
    return new Permissions.Rows(
        sets.stream()
            .flatMap(set -> Stream.of(username + set, "common" + set))
            .flatMap(set -> redis.srandmember(set, Permissions.ROWS_MAX + 1).stream())
            .map(PermissionRow::allowing)
            .toList());
  }

  /// Converts a hash field, whose value is an action or a JSON object, into a permission row. EMQX
  /// reads only `action`, `qos` and `retain` from the JSON. Relais also applies the other
  /// properties in [PermissionRow#COLUMNS], because they can only restrict access.
  static PermissionRow row(String topic, String value) {
    Map<String, String> columns = new HashMap<>(Map.of("permission", "allow"));
    if (!value.stripLeading().startsWith("{")) {
      columns.put("action", value);
      return new PermissionRow(columns, List.of(topic));
    }
    try {
      JsonNode rule = JsonMapper.shared().readTree(value);
      for (String name : PermissionRow.COLUMNS) {
        if (rule.hasNonNull(name)) {
          JsonNode field = rule.get(name);
          columns.put(name, field.isString() ? field.stringValue() : field.toString());
        }
      }
    } catch (JacksonException e) {
      // use the invalid JSON as the action, so that the row is reported as invalid and allows
      // nothing
      columns.put("action", value);
    }
    return new PermissionRow(columns, List.of(topic));
  }

  @Override
  public void close() {
    links.close();
  }
}
