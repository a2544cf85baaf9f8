import io.relais.broker.*;
import io.relais.broker.access.*;
import io.relais.server.Relais;
import io.relais.server.config.*;
import io.relais.storage.Command;
import io.relais.storage.Documents;
import io.relais.storage.Message;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// Written against the release 5b12257. It must never need a change.
public class Program {
  static PrintStream out;

  public static void main(String[] arguments) throws Exception {
    out = new PrintStream(arguments[0]);
    AuthenticationSource users =
        new AuthenticationSource() {
          @Override
          public String name() {
            return "mine";
          }

          @Override
          public void authenticate(Client client, String name, byte[] password, Consumer<Answer> answer) {
            answer.accept("ann".equals(name) ? new Answer.Accept(name) : Answer.ABSTAIN);
          }
        };
    var extensions = new Relais.Extensions(List.of(users), Policy.OPEN);
    try (Relais relais = Relais.start(configuration(), extensions, "1", Throwable::printStackTrace);
        Socket ann = open(relais);
        Socket bob = open(relais)) {
      out.println(ask(ann, "\20\22\0\4MQTT\4\202\0\0\0\1a\0\3ann", 4) + " for ann");
      out.println(ask(bob, "\20\22\0\4MQTT\4\202\0\0\0\1b\0\3bob", 4) + " for bob");
      ask(ann, "\202\6\0\1\0\1t\1", 5);
      look(relais.broker().administration());
      trace(relais.broker().administration(), ann);
      out.println(relais.broker().count(Counter.CONNECTIONS_ACCEPTED));
    }
    ownBroker();
    out.println(new io.relais.api.PublishResult(2, "persisted").matched());
  }

  static Loaded configuration() {
    var set = List.of("store=memory", "admin.bind=127.0.0.1:0", "node.id=first");
    Loaded loaded = ConfigurationLoader.load(new ConfigurationLoader.Sources(null, Map.of(), List.of("127.0.0.1:0"), set));
    Configuration c = loaded.configuration();
    var own =
        new Configuration(
            c.node(), c.data(), c.store(), c.listeners(), c.admin(), c.limits(),
            new AuthenticationConfiguration(null, null, null), new AuthorizationConfiguration(List.of()),
            c.rewrite(), c.webhooks(), c.mqtt(), c.metrics(), c.alarms(), c.traces(), c.threads(),
            new LogConfiguration(LogLevel.INFO));
    out.println(own.equals(c));
    return new Loaded(own, loaded.settings(), loaded.warnings(), loaded.sources());
  }

  static void look(Administration broker) throws Exception {
    Page<ClientState> clients = broker.clients(new ClientQuery(true, "ann", null), id -> true, null, 9).get();
    out.println(clients.items().getFirst().clientId() + " on " + broker.node() + ", " + broker.client("z").get());
    List<SubscriptionState> subscriptions = broker.subscriptions(id -> true, null, null, 9).get();
    out.println(subscriptions.getFirst().subscription().filter().text());
    Recipients.Recipient recipient = broker.recipients("t").get().sessions().getFirst();
    Standing standing = broker.standing(List.of(recipient.clientId())).get().getFirst();
    out.println(standing.client().username() + " " + broker.authentication().getFirst());

    Insight insight = broker.insight();
    insight.watch(new SlowLimits(Duration.ofHours(1), 7, Duration.ofMinutes(1)));
    out.println(insight.slowLimits() + " " + insight.filters(filter -> true, null, 9).get());
    broker.setRewrites(new Rewrites(List.of(new RewriteRule(RewriteRule.Action.PUBLISH, "old/#", "old/(.*)", "new/$1"))));
    out.println(broker.rewrites().ofTopic("old/x", standing.client()));
  }

  static void trace(Administration broker, Socket ann) throws Exception {
    List<TimelineEntry> seen = new CopyOnWriteArrayList<>();
    Watch watch = Watch.client("a", 0, seen::add);
    TopicMeter meter = broker.insight().meter("#");
    broker.watch(watch).get();
    ask(ann, "\62\5\0\1u\0\2", 4);
    broker.unwatch(watch).get();
    ask(ann, "\62\5\0\1v\0\3", 4);
    Story story = broker.stories(any -> any.topic().equals("u"), 1).get().getFirst();
    out.println(story.ending() + " " + story.steps().getFirst().step() + " " + meter.counts().messagesIn());
    out.println(seen.stream().filter(entry -> entry.direction() == TimelineEntry.Direction.IN).map(TimelineEntry::topic).toList());

    broker.tap("t", message -> out.println("tapped " + message.topic()));
    Published published = broker.publish(Message.of("t", new byte[0], 1, false)).get();
    ann.getInputStream().readNBytes(7);
    List<InFlight> inFlight = broker.insight().inFlight("a").get();
    out.println(published + " " + inFlight.getFirst().qos() + " " + broker.drops());
  }

  static void ownBroker() throws Exception {
    BrokerSettings settings = BrokerSettings.defaults("own");
    out.println(settings.topicLevelsMax() + " " + settings.traces() + " " + settings.rates().user());
    var tables = new HeapTables();
    var limits = new StoreLimits(10, 1 << 20, false, 10, 10, 1 << 20);
    try (var broker = new Broker(settings, tables, 0, limits, users -> new Authentication(List.of()), Policy.OPEN, "1", Throwable::printStackTrace)) {
      broker.administration().submit(new Command.PutDocument("notes", "a", true, "text")).get();
      broker.administration().submit(new Command.PutDocument("other", "b", true, "text")).get();
      out.println(broker.administration().node() + " " + Documents.kept(tables, "notes"));
    }
  }

  static Socket open(Relais relais) throws IOException {
    var socket = new Socket("127.0.0.1", ((InetSocketAddress) relais.serving().getFirst().address()).getPort());
    socket.setSoTimeout(60_000);
    return socket;
  }

  /// Returns the last byte of the answer.
  static int ask(Socket client, String packet, int answerBytes) throws IOException {
    client.getOutputStream().write(packet.getBytes("ISO-8859-1"));
    return client.getInputStream().readNBytes(answerBytes)[answerBytes - 1];
  }
}
