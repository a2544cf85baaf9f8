import io.relais.api.CustomDevice;
import io.relais.api.HistoryImport;
import io.relais.api.HistoryStatus;
import io.relais.api.Json;
import io.relais.api.RuleDefinition;
import io.relais.embedded.Relais;
import io.relais.spi.Message;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Written against the release 1.4.0. It must never need a change.
public class Program {
  public static void main(String[] arguments) throws Exception {
    var out = new PrintStream(arguments[0]);

    String json =
        "{\"name\":\"Kitchen\",\"entities\":[{\"id\":\"fan\",\"kind\":\"switch\",\"name\":\"Fan\"}]}";
    CustomDevice.Entity fan = Json.MAPPER.readValue(json, CustomDevice.class).entities().get(0);
    var will = new CustomDevice.Availability("kitchen/status", null, null);
    var kitchen = new CustomDevice("Kitchen", "Ground floor", List.of(fan), will, 900);
    out.println(fan.kind() + " " + kitchen.availability().topic() + " " + kitchen.expireAfterSeconds());

    var status = new HistoryStatus(HistoryStatus.COPYING, "n2", 10, 40, null);
    out.println(status.state() + " " + status.source() + " " + status.copiedBytes());

    var refused = new HistoryImport.RefusedLine(7, "no fields", "cpu");
    out.println(new HistoryImport(9, 1, null, 2, 3, List.of(refused)).refusedLines().get(0).number());
    out.println(
        Json.MAPPER
            .readValue("{\"filter\":\"\",\"database\":true,\"retentionPolicy\":\"forever\"}", RuleDefinition.class)
            .retentionPolicy());

    var published = new CompletableFuture<Message>();
    try (Relais broker =
        Relais.builder()
            .set("queues.prints.filter", "prints/#")
            .set("queues.prints.share", "true")
            .set("mqtt.any-origin-with-password", "false")
            .onPublished("prints/#", published::complete)
            .start()) {
      broker.publish(Message.of("prints/1", "page").withQos(1));
      out.println(published.get(1, TimeUnit.MINUTES).text());
    }
  }
}
