import io.relais.api.HistoryImport;
import io.relais.api.Json;
import io.relais.api.RuleDefinition;
import io.relais.embedded.Relais;
import io.relais.spi.Message;
import io.relais.spi.Point;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Written against the release 1.3.0. It must never need a change.
public class Program {
  public static void main(String[] arguments) throws Exception {
    var out = new PrintStream(arguments[0]);

    var imported = new HistoryImport(9, 1, null, 2, 3);
    out.println(imported.points() + " " + imported.skipped() + " " + imported.summarized());
    out.println(Json.MAPPER.readValue("{\"filter\":\"\",\"database\":true}", RuleDefinition.class).database());

    Point.Field open = Point.Field.ofBoolean("open", true);
    out.println(open.name() + " " + open.isBoolean() + " " + open.integer());
    out.println(open.equals(new Point.Field("open", 1, null, 1L, true)));
    out.println(Point.Field.ofInteger("count", 1).isBoolean());

    var published = new CompletableFuture<Message>();
    try (Relais broker =
        Relais.builder()
            .set("log.refusals", "true")
            .onPublished("home/#", published::complete)
            .start()) {
      broker.publish(Message.of("home/door", "open").withQos(1));
      out.println(published.get(1, TimeUnit.MINUTES).text());
    }
  }
}
