import io.relais.api.Board;
import io.relais.api.Credentials;
import io.relais.api.DeclaredLookup;
import io.relais.api.DeletedPoints;
import io.relais.api.DiscoverySettings;
import io.relais.api.FormerMember;
import io.relais.api.Json;
import io.relais.api.Rebalance;
import io.relais.embedded.Relais;
import io.relais.spi.Message;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Written against the release 1.2.0. It must never need a change.
public class Program {
  public static void main(String[] arguments) throws Exception {
    var out = new PrintStream(arguments[0]);
    var json = Json.MAPPER;

    out.println(json.writeValueAsString(new Credentials("ann", "secret", true)));
    out.println(json.writeValueAsString(new DeclaredLookup(DeclaredLookup.Kind.DATA_RULES, List.of("plant"))));
    out.println(json.writeValueAsString(new DiscoverySettings.Recorded(List.of("home/#"), List.of("influx"))));
    out.println(json.writeValueAsString(Board.Size.COMPACT));

    FormerMember member = json.readValue("{\"tenant\":\"acme\",\"kind\":\"user\",\"name\":\"ann\"}", FormerMember.class);
    out.println(member.tenant() + " " + member.kind() + " " + member.name());
    out.println(json.readValue("{\"running\":false,\"sent\":9,\"lost\":2}", Rebalance.class).lost());
    String range = "\"from\":\"2026-01-01T00:00:00Z\",\"to\":\"2026-02-01T00:00:00Z\"";
    DeletedPoints deleted = json.readValue("{\"points\":5,\"summaries\":1," + range + "}", DeletedPoints.class);
    out.println(deleted.points() + " " + deleted.summaries() + " " + deleted.to());

    var published = new CompletableFuture<Message>();
    try (Relais broker =
        Relais.builder()
            .set("mqtt.maintenance-reason-codes", "always")
            .set("mqtt.sync-interval", "1s")
            .set("limits.inflight-pacing", "false")
            .set("limits.topic-alias-outbound", "0")
            .onPublished("home/#", published::complete)
            .start()) {
      broker.publish(Message.of("home/door", "open").withQos(1));
      out.println(published.get(1, TimeUnit.MINUTES).text());
    }
  }
}
