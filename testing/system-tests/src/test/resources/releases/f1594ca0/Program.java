import io.relais.api.Channel;
import io.relais.embedded.Relais;
import io.relais.server.config.Configuration;
import io.relais.server.config.ConfigurationLoader;
import io.relais.spi.Authenticator;
import io.relais.spi.Authenticator.LoginAnswer;
import io.relais.spi.Broker;
import io.relais.spi.Event;
import io.relais.spi.Extension;
import io.relais.spi.Message;
import io.relais.spi.Plugin;
import io.relais.spi.toolkit.Secret;
import io.relais.spi.toolkit.Template;
import java.io.DataInputStream;
import java.io.PrintStream;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Written against the release f1594ca0. It must never need a change.
public class Program {
  /// CONNECT of MQTT 3.1.1, with the client ID `c`, the user `u` and the password `p`.
  private static final String CONNECT = "101300044d51545404c20000000163000175000170";

  /// SUBSCRIBE to `t`, with QoS 0.
  private static final String SUBSCRIBE = "8206000100017400";

  public static void main(String[] arguments) throws Exception {
    var out = new PrintStream(arguments[0]);
    var started = new CompletableFuture<Broker>();
    var stopped = new CompletableFuture<String>();
    var subscribed = new CompletableFuture<Event.Subscribed>();
    var published = new CompletableFuture<Message>();
    Plugin plugin =
        new Plugin() {
          @Override
          public String name() {
            return "mine";
          }

          @Override
          public List<Extension> extensions() {
            return List.of();
          }

          @Override
          public void onStart(Broker broker) {
            started.complete(broker);
          }

          @Override
          public void onStop() {
            stopped.complete("stopped");
          }
        };

    try (Relais broker =
        Relais.builder()
            .plugin(plugin)
            .authenticator(Authenticator.detailed((client, name, password) -> LoginAnswer.accept("ann").withGroups(Set.of("staff"))))
            .onPublished("home/#", published::complete)
            .onEvent(event -> { if (event instanceof Event.Subscribed found) subscribed.complete(found); })
            .holdClients()
            .start()) {
      broker.admitClients();
      broker.putChannel("hall", new Channel(null, Channel.Kind.MQTT, null, "alarms", null, null, null, null, false, null));

      Broker ofPlugin = started.get(1, TimeUnit.MINUTES);
      ofPlugin.publish(Message.of("home/door", "open").withQos(1).withRetain(true).withUtf8(true).withExpiry(Duration.ofHours(1)));
      Message message = published.get(1, TimeUnit.MINUTES);
      out.println(message.topic() + " " + message.text() + " " + message.isUtf8() + " " + (message.expiry() != null));

      try (var socket = new Socket("127.0.0.1", broker.port())) {
        socket.setSoTimeout(60_000);
        var in = new DataInputStream(socket.getInputStream());
        socket.getOutputStream().write(HexFormat.of().parseHex(CONNECT + SUBSCRIBE));
        out.println("CONNACK and SUBACK " + HexFormat.of().formatHex(in.readNBytes(9)));
        Event.Subscribed event = subscribed.get(1, TimeUnit.MINUTES);
        out.println(event.client().username() + " " + event.client().protocolVersion() + " " + event.filter());
        out.println(broker.clients() + " " + broker.client("c").isPresent() + " " + broker.figures().retainedMessages());
        out.println(broker.publishTo("c", Message.of("t", "x")) + " " + HexFormat.of().formatHex(in.readNBytes(6)));
        out.println(broker.disconnect("c") + " " + broker.disconnect("nobody"));
      }
    }
    out.println(stopped.get(1, TimeUnit.MINUTES));

    var template = new Template("plant/{topic}/{client}");
    out.println(template.names() + " " + template.fill(String::toUpperCase) + " " + new Secret("token", null).read());

    var set = List.of("tenants.acme.users=ann", "tenants.acme.connections=5");
    Configuration configuration = ConfigurationLoader.load(new ConfigurationLoader.Sources(null, Map.of(), List.of(), set)).configuration();
    out.println(configuration.tenants().get("acme").users() + " " + configuration.tenants().get("acme").connections());
  }
}
