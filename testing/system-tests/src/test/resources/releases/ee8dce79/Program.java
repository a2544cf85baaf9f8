import io.relais.broker.BrokerSettings;
import io.relais.connectors.kafka.Kafka;
import io.relais.server.Relais;
import io.relais.server.config.*;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Written against the release ee8dce79. It must never need a change.
public class Program {
  static PrintStream out;

  public static void main(String[] arguments) throws Exception {
    out = new PrintStream(arguments[0]);
    Loaded loaded = load("store=memory\nadmin.bind=127.0.0.1:0\ntelemetry.history.retention=9d\nlimits.topic-levels=17");
    try (Relais relais = Relais.start(loaded, Relais.Extensions.NONE, "1", Throwable::printStackTrace)) {
      HistoryConfiguration history = relais.configuration().telemetry().history();
      BrokerSettings settings = relais.broker().settings();
      print(history.retention(), history.limits(), relais.configuration().authentication().sql());
      print(settings.topicLevelsMax(), settings.sessionExpirySecondsMax(), settings.qosMax());
    }
    Configuration configuration =
        load("""
            authentication.sql.url=postgresql://127.0.0.1:1/users
            authentication.sql.username=reader
            authentication.sql.password=secret
            authentication.sql.query=SELECT password_hash FROM users WHERE name = ${username}
            authentication.redis.url=redis://127.0.0.1:1
            authentication.ldap.url=ldap://127.0.0.1:1
            authentication.ldap.user-dn=uid=${username},dc=example
            bridges.cloud.url=mqtt://127.0.0.1:1
            bridges.cloud.topics.0.filter=plant/#
            telemetry.sinks.a.type=influxdb
            telemetry.sinks.a.url=http://127.0.0.1:1
            telemetry.sinks.a.database=plant
            telemetry.sinks.a.headers.0.name=X-Site
            telemetry.sinks.a.headers.0.value=lyon
            telemetry.sinks.b.type=kafka
            telemetry.sinks.b.url=kafka://127.0.0.1:1
            telemetry.sinks.b.topic=points
            telemetry.sinks.b.format=point
            telemetry.sinks.b.sasl=scram-sha-256
            telemetry.sinks.b.username=writer
            telemetry.sinks.b.password=word
            telemetry.sources.in.type=redis
            telemetry.sources.in.url=redis://127.0.0.1:1
            telemetry.sources.in.stream=orders
            telemetry.sources.in.start=earliest
            telemetry.sources.in.to=orders
            """)
            .configuration();
    users(configuration.authentication());
    connectors(configuration);
    log();
  }

  static void users(AuthenticationConfiguration users) {
    SqlConfiguration sql = users.sql();
    HashConfiguration hash = sql.hash();
    RedisConfiguration redis = users.redis();
    LdapConfiguration ldap = users.ldap();
    print(sql, sql.query(), sql.password(), hash, redis.key(), ldap.userDn(), ldap.access().timeout());
    print(new AuthenticationConfiguration(null, null, sql, redis, ldap, null, 10).equals(users));
  }

  static void connectors(Configuration configuration) {
    BridgeConfiguration bridge = configuration.bridges().get("cloud");
    List<BridgeTopicConfiguration> topics = bridge.topics();
    print(bridge.url(), topics, bridge.keepAlive(), bridge.access().insecure(), bridge.connector().remote().url());
    for (SinkConfiguration sink : configuration.telemetry().sinks().values()) {
      print(sink.url(), sink.version(), sink.database(), sink.topic(), sink.format(), sink.sasl(), sink.password());
      print(sink.headers().size(), sink.maxLength(), sink.timeout(), sink.batchPoints(), sink.destination().address());
    }
    SourceConfiguration source = configuration.telemetry().sources().get("in");
    SourceConfiguration.Start start = source.start();
    print(source.url(), source.stream(), source.queue(), start, source.to(), source.connector("in").type());
  }

  static void log() {
    String url = "kafka://127.0.0.1:1";
    Duration timeout = Duration.ofSeconds(5);
    var access = new RemoteKeys(url, "node", "word", null, null, null, null, false, timeout);
    var log = new ClusterLogConfiguration(ServerType.KAFKA, url, null, null, null, 2, Kafka.Sasl.SCRAM_SHA_512, "node", access, timeout);
    print(log.url(), log.replicas(), log.sasl(), log.queue(), log.access().password(), log.server());
  }

  static Loaded load(String settings) {
    return ConfigurationLoader.load(new ConfigurationLoader.Sources(null, Map.of(), List.of("127.0.0.1:0"), settings.lines().toList()));
  }

  static void print(Object... values) {
    out.println(Arrays.toString(values));
  }
}
