import io.relais.broker.access.*;
import io.relais.connectors.Connector;
import io.relais.embedded.Relais;
import io.relais.server.config.*;
import io.relais.spi.Message;
import io.relais.telemetry.history.History;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Written against the release b4ad7f43. It must never need a change.
public class Program {
  public static void main(String[] arguments) throws Exception {
    var out = new PrintStream(arguments[0]);
    try (Relais broker = Relais.builder().maxPayloadBytes(100).start()) {
      var received = new CompletableFuture<Message>();
      broker.subscribe("home/+", received::complete);
      broker.publish(Message.of("home/door", "open").withQos(1).withUserProperty("by", "ann"));
      Message message = received.get(1, TimeUnit.MINUTES);
      out.println(message.topic() + " " + message.text() + " " + message.userProperties());
    }

    var set =
        List.of(
            "bridges.cloud.url=mqtt://127.0.0.1:1", "bridges.cloud.topics.0.filter=plant/#",
            "telemetry.sinks.web.type=http", "telemetry.sinks.web.url=http://127.0.0.1:1",
            "authentication.redis.url=redis://127.0.0.1:1");
    Configuration configuration = ConfigurationLoader.load(new ConfigurationLoader.Sources(null, Map.of(), List.of(), set)).configuration();
    Map<String, Connector.Settings> bridges = configuration.bridges();
    Map<String, SinkSection> sinks = configuration.telemetry().sinks();
    out.println(sinks.get("web").type() + " " + configuration.authentication().directories().keySet());

    // These stay functional interfaces, and a lambda still chooses one `authenticate`.
    Connector.Settings bridge = () -> bridges.get("cloud").connector();
    History.Settings history = configuration.telemetry().history()::open;
    out.println(bridge.connector().address());
    AuthenticationSource users =
        new AuthenticationSource() {
          @Override
          public String name() {
            return "mine";
          }

          @Override
          public void authenticate(Client client, String name, byte[] password, Reply reply) {
            reply.accept(new Answer.Accept(name));
          }
        };
    users.authenticate(null, "ann", null, answer -> out.println(((Answer.Accept) answer).username()));
  }
}
