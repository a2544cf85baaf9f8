package io.relais.features.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.rest.ApiRouter;
import io.relais.rest.http.Exchange;
import io.relais.rest.http.WebServer;
import java.io.IOException;
import org.shredzone.acme4j.challenge.Http01Challenge;

/// Solves HTTP-01 challenges. The challenge responses are kept in the store, because the CA's
/// request may reach any node.
///
/// Owner: any thread.
final class HttpSolver implements Solver, WebServer.Handler {
  private static final String PATH = "/.well-known/acme-challenge/";

  private final DocumentCollection<String> responses;
  private final Runnable letOthersCatchUp;

  HttpSolver(DocumentStore store, Runnable letOthersCatchUp) {
    this.responses = new DocumentCollection<>(store, "acme-challenges", String.class);
    this.letOthersCatchUp = letOthersCatchUp;
  }

  @Override
  public String type() {
    return Http01Challenge.TYPE;
  }

  @Override
  public void present(Proof proof) {
    responses.put(proof.name(), proof.value());
    letOthersCatchUp.run();
  }

  @Override
  public void cleanUp(Proof proof) {
    responses.drop(proof.name());
  }

  @Override
  public String advice(String domain) {
    return "check that port 80 of %s is reachable from the internet and forwarded to acme.bind"
        .formatted(domain);
  }

  @Override
  public void handle(Exchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String response = path.startsWith(PATH) ? responses.get(path.substring(PATH.length())) : null;
    String text = response == null ? "Relais answers only ACME challenges here.\n" : response;
    ApiRouter.setSecurityHeaders(exchange);
    ApiRouter.send(exchange, response == null ? 404 : 200, text.getBytes(UTF_8), "text/plain");
  }
}
