import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.api.Problem;
import io.relais.broker.Administration;
import io.relais.broker.Tap;
import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Reply;
import io.relais.server.Relais;
import io.relais.server.config.ConfigurationLoader;
import io.relais.server.config.Loaded;
import io.relais.storage.Message;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A program that was written against the release ee8dce79. It must never need a change.
public class Released {
  public static void main(String[] arguments) throws Exception {
    AuthenticationSource users =
        new AuthenticationSource() {
          public String name() {
            return "mine";
          }

          public void authenticate(Client client, String username, byte[] password, Reply reply) {
            reply.accept("ann".equals(username) ? new Answer.Accept(username) : Answer.ABSTAIN);
          }
        };
    Policy policy =
        new Policy() {
          public Verdict mayConnect(Client client, Consumer<Verdict> later) {
            return Verdict.ALLOW;
          }

          public Verdict mayPublish(
              Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
            return topic.equals("closed") ? Verdict.DENY : Verdict.ALLOW;
          }

          public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
            return Verdict.ALLOW;
          }
        };
    Loaded loaded =
        ConfigurationLoader.load(
            new ConfigurationLoader.Sources(
                null,
                Map.of(),
                List.of("tcp://127.0.0.1:0"),
                List.of("store=memory", "admin.bind=127.0.0.1:0", "admin.password=" + arguments[0])));
    var extensions = new Relais.Extensions(List.of(users), policy);
    Relais relais = Relais.start(loaded, extensions, "1", Throwable::printStackTrace);
    Administration administration = relais.broker().administration();
    Tap tap = message -> System.out.println("tapped " + message.topic());
    administration.messages().tap("#", tap);
    administration.messages().publish(Message.of("own", new byte[1], 1, false)).get();
    Problem problem = Json.MAPPER.readValue("{\"type\":\"t\",\"title\":\"t\",\"status\":418}", Problem.class);
    Relais.Serving listener = relais.serving().getFirst();
    System.out.printf(
        "%s %d %d%n", ApiClient.class.getSimpleName(), problem.status(), relais.configuration().limits().payloadBytes());
    System.out.printf(
        "ready %d %d%n", ((InetSocketAddress) listener.address()).getPort(), relais.api().getPort());
  }
}
