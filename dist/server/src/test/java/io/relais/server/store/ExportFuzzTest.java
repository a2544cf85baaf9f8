package io.relais.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.FuzzTarget;
import io.relais.protocol.PacketDecoder;
import io.relais.storage.tools.HeapImport;
import io.relais.storage.tools.InvalidItemException;
import io.relais.storage.tools.StoredItem;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Fuzzes the store import. Each input is an export. If the import accepts the input, a node must
/// be able to open the store and read the properties of its messages, and an export of that store
/// must be accepted too.
class ExportFuzzTest implements FuzzTarget {
  private static final Pattern PROPERTIES = Pattern.compile("\"encodedProperties\":\"([^\"]*)\"");
  private static final String HEADER =
      """
      {"type":"header","format":6,"position":9,"logTimeMillis":1000,"wallMillis":2000,"lastNumber":9}
      """;

  /// The seeds are several small stores, because most mutations would make a large store
  /// inconsistent.
  private static final List<String> STORES =
      List.of(
          """
          {"type":"node","node":"n","incarnation":3}
          {"type":"user","username":"ann","passwordHash":"$argon2id$v=19$x","groups":["g"]}
          {"type":"document","collection":"c","id":"i","content":"{}"}
          {"type":"exclusive","filter":"x","clientId":"e","node":"n","incarnation":3}
          """,
          """
          {"type":"message","id":4,"topic":"t","payload":"h\\u00e9","messageQos":2,"messageRetain":true,"expiresAtMillis":9000,"publisher":"p"}
          {"type":"session","clientId":"c","persistent":true,"queue":1,"head":0,"next":7,"epoch":2,"window":5,"sentBelow":3,"subscriptions":[{"filter":"t/#","qos":2,"noLocal":true,"id":8,"owedAfter":"s"}],"receivedIds":[3,65535]}
          {"type":"entry","queue":1,"sequence":2,"qos":2,"subscriptionIds":[8,9],"released":true,"message":4}
          {"type":"retained","storedAtMillis":900,"expiryNumber":5,"topic":"t","message":4}
          """,
          """
          {"type":"session","clientId":"c","persistent":true,"queue":1,"head":0,"next":0,"epoch":2,"expirySeconds":60,"window":5,"deferred":true,"ended":false,"will":{"delaySeconds":9,"expirySeconds":5,"topic":"w","payload":"","messageQos":0},"willAt":{"atMillis":5000,"number":2},"endAt":{"atMillis":6000,"number":3}}
          """,
          """
          {"type":"session","clientId":"c","persistent":true,"queue":1,"head":5,"next":6,"epoch":2,"node":"n","incarnation":3,"window":5,"subscriptions":[{"filter":"$share/g/s","qos":1,"retainAsPublished":true,"retainHandling":2},{"filter":"$exclusive/x","qos":1}]}
          {"type":"entry","queue":1,"sequence":5,"qos":1,"from":"$share/g/s","topic":"s","payload":"/wA=","encoding":"base64","messageQos":1}
          {"type":"group","filter":"$share/g/s","queue":6,"head":4611686018427387904,"next":4611686018427387906}
          {"type":"entry","queue":6,"sequence":4611686018427387905,"qos":1,"topic":"s","payload":"x","messageQos":1}
          {"type":"group","filter":"$queue/q/s","queue":7,"head":4611686018427387904,"next":4611686018427387904}
          {"type":"exclusive","filter":"x","clientId":"c"}
          """,
          """
          {"type":"retained","storedAtMillis":900,"topic":"a/b","payload":"x","messageQos":0,"expiresAtMillis":9000,"encodedProperties":"AQEmAAFhAAFi"}
          {"type":"delayed","number":7,"dueAtMillis":4000,"topic":"d","payload":"x","messageQos":1}
          """,
          """
          {"type":"session","clientId":"c","persistent":true,"queue":1,"head":0,"next":0,"epoch":2,"window":5,"subscriptions":[{"filter":"$replay/s/t/#","qos":1,"owedAfter":"2 10 0"}]}
          {"type":"stream","id":2,"name":"s","filter":"t/#","first":10,"nodes":["n"]}
          {"type":"recorded","storedAtMillis":900,"arrivalMillis":800,"topic":"t","payload":"x","messageQos":1}
          """,
          """
          {"type":"group","filter":"$queue/q/s","queue":7,"head":4611686018427387904,"next":4611686018427387904,"paused":true}
          {"type":"backlog","id":2,"name":"r","filter":"t/#","first":10,"next":14,"gaps":[{"from":11,"below":13}],"followers":[{"name":"db","offset":13,"nodes":["n"]},{"name":"old","offset":10,"skipped":[{"from":11}]}]}
          {"type":"recorded","storedAtMillis":900,"arrivalMillis":800,"topic":"t","payload":"x","messageQos":1}
          {"type":"recorded","storedAtMillis":900,"arrivalMillis":800,"topic":"t","payload":"y","messageQos":0}
          """);

  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        Stream.concat(
                STORES.stream(),
                Stream.of(
                    "{\"type\":<<50000*[>>",
                    "{\"type\":\"node\",\"node\":\"n\",\"incarnation\":1e999999999}",
                    "{\"type\":\"node\",\"node\":\"<<70000*n>>\",\"incarnation\":<<999*9>>}"))
            .map(lines -> HEADER + lines)
            .toArray(String[]::new));
  }

  @Test
  void the_stores_among_the_seeds_are_accepted() throws InvalidItemException {
    for (String store : STORES) {
      List<String> lines = (HEADER + store).lines().toList();

      assertThat(exported(lines)).hasSameSizeAs(lines);
    }
  }

  @Override
  public void parse(byte[] input) throws InvalidItemException {
    List<String> export;
    try {
      export = exported(new String(input, UTF_8).lines().filter(line -> !line.isBlank()).toList());
    } catch (InvalidItemException refused) {
      return;
    }
    for (String line : export) {
      PROPERTIES
          .matcher(line)
          .results()
          .forEach(
              match -> PacketDecoder.trustedProperties(Base64.getDecoder().decode(match.group(1))));
    }
    List<String> again = exported(export);
    if (!again.equals(export)) {
      throw new AssertionError(export + " came back as " + again);
    }
  }

  /// Imports the lines, and exports the store.
  private static List<String> exported(List<String> lines) throws InvalidItemException {
    var store = new HeapImport();
    for (String line : lines) {
      store.put(ItemLine.read(line));
    }
    List<String> export = new ArrayList<>();
    for (StoredItem item : store.finish()) {
      export.add(ItemLine.write(item, "fuzz"));
    }
    return export;
  }
}
