package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.PostgresProcess;
import io.relais.testkit.RealServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

/// Tests permissions that are stored in databases. In each database, a client may use its own
/// topics and read the `news` topic.
@Tag("servers")
class PermissionsTest {
  private static final String TABLE =
      "CREATE TABLE acl (username text, permission text, action text, topic text, qos smallint, rw int); INSERT INTO acl VALUES ('', 'allow', 'all', 'own/%c/#', NULL, 7), ('', 'allow', 'subscribe', 'news', 1, 5), ('other', 'allow', 'all', '#', NULL, 7);";
  private static final String EMQX_QUERY =
      "SELECT permission, action, topic, qos FROM acl WHERE username = '${username}'";

  @TempDir Path folder;

  private static EmbeddedRelais start(String... keys) {
    return EmbeddedRelais.start(
        Stream.of(keys).map("authorization.sources.0."::concat).toArray(String[]::new));
  }

  private static MqttSocket check(EmbeddedRelais relais) {
    MqttSocket client = relais.clients().connected(MQTT_5, options -> options.id("me"));
    assertThat(
            client
                .suback(
                    Properties.NONE,
                    Stream.of("own/me/+", "news", "own/#")
                        .map(filter -> MqttSocket.subscription(filter, 1))
                        .toArray(Packet.Subscription[]::new))
                .reasons())
        .map(ReasonCode::isError)
        .containsExactly(false, false, true);
    assertThat(client.sendPublish("news", "x", 1, 1).expect(Packet.Puback.class).reason())
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
    assertThat(client.publish("own/me/a", "x", 0).receive().topic()).isEqualTo("own/me/a");
    return client;
  }

  private static void checkSql(String url, String... queries) {
    for (String query : queries) {
      try (var relais =
          start(
              "type=sql",
              "url=" + url,
              "username=relais",
              "password=" + PostgresProcess.PASSWORD,
              "query=" + query)) {
        check(relais);
      }
    }
  }

  @Test
  void postgresql() throws Exception {
    try (var server = new PostgresProcess(folder)) {
      server.query(TABLE);
      checkSql(
          "postgresql://127.0.0.1:" + server.port() + "/postgres",
          EMQX_QUERY + " AND inet '127.0.0.1' = ${peerhost}",
          "SELECT 'allow' AS permission, 'all' AS action, ARRAY['#'] AS topics, '^admin' AS clientid_re UNION ALL SELECT permission, left(action, 3), ARRAY['certs/' || chr(36) || '{cert_common_name}', topic], '^me' FROM acl WHERE username = ${username}",
          "SELECT topic FROM acl WHERE rw & $2 > 0 AND username = $1");
    }
  }

  @Test
  void mariadb() throws Exception {
    try (var server =
        RealServer.mariaDb(
            folder,
            "CREATE DATABASE mqtt;\nUSE mqtt;\n%s\nCREATE USER relais IDENTIFIED BY '%s';\nGRANT SELECT ON mqtt.* TO relais;\n"
                .formatted(TABLE.replace("; ", ";\n"), PostgresProcess.PASSWORD))) {
      checkSql(
          "mysql://127.0.0.1:" + server.port() + "/mqtt",
          EMQX_QUERY,
          "SELECT topic FROM acl WHERE username = ? AND rw & ? > 0");
    }
  }

  @Test
  void redis_and_its_outage() throws Exception {
    try (var server = RealServer.redis(folder);
        var redis = new Jedis("127.0.0.1", server.port())) {
      redis.hset(
          "mqtt_acl:",
          Map.of(
              "own/${clientid}/#",
              "all",
              "news",
              "{\"action\": \"sub\", \"qos\": [\"1\", 2], \"note\": \"x\"}",
              "certs/${cert_common_name}",
              "pub",
              "own/#",
              "{broken"));
      redis.sadd("common:sacls", "#");
      redis.sadd("common:rwacls", "own/%c/#");
      redis.sadd(":racls", "news");
      try (var relais = start("type=redis", "url=" + server.url(), "format=go-auth")) {
        check(relais);
      }
      try (var relais = start("type=redis", "url=" + server.url());
          Api api = Api.ready(relais)) {
        MqttSocket client = check(relais);
        String request = Api.json("{'clientId': 'me', 'topic': 'own/me/a'}");
        assertThat(api.post("/api/v1/explain/publish", request).body())
            .contains("authorization.sources.0 (redis) allows this");
        MqttSocket leaving =
            relais
                .clients()
                .connected(
                    MQTT_5, options -> options.id("me2").will("own/me2/will", "x", 0, false));
        redis.hdel("mqtt_acl:", "own/${clientid}/#");
        // closes the connections in Relais's connection pool, so Relais must reconnect
        redis.clientKill(new ClientKillParams().type(ClientType.NORMAL));
        api.delete("/api/v1/authorization/cache").is(204);
        assertThat(leaving.sendPublish("own/me2/a", "x", 1, 1).expect(Packet.Puback.class).reason())
            .isEqualTo(ReasonCode.NOT_AUTHORIZED);
        long refused = relais.count(Counter.PUBLISH_REFUSED);
        leaving.cut();
        await().until(() -> relais.count(Counter.PUBLISH_REFUSED) == refused + 1);
        server.kill();
        api.delete("/api/v1/authorization/cache").is(204);

        assertThat(client.expect(Packet.Disconnect.class).reason())
            .isNotEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(api.post("/api/v1/explain/publish", request).body())
            .contains("(redis)", "would have to try again");
        await()
            .untilAsserted(
                () -> assertThat(api.get("/api/v1/alarms").body()).contains("permissions-failing"));
      }
    }
  }
}
