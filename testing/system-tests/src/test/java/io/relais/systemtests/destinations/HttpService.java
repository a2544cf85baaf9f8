package io.relais.systemtests.destinations;

import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// The service of an HTTP sink or a webhook. It refuses a whole request for one bad message.
final class HttpService implements Server {
  private final List<Integer> arrivals = new CopyOnWriteArrayList<>();
  private final FakeHttpServer http = new FakeHttpServer().on("/", this::respond);
  private final List<String> settings;
  private volatile boolean acceptsFixable;

  HttpService(String... settings) {
    this.settings = List.of(settings);
  }

  private Response respond(Request request) {
    if (isRefused(request.body(), acceptsFixable)) {
      return new Response(422);
    }
    arrivals.addAll(Device.numbersIn(request.body()));
    return new Response(204);
  }

  static boolean isRefused(String body, boolean acceptsFixable) {
    return body.contains(Device.BROKEN.id())
        || (!acceptsFixable && body.contains(Device.FIXABLE.id()));
  }

  @Override
  public int port() {
    return http.port();
  }

  @Override
  public List<String> settings(String address) {
    return Stream.concat(settings.stream(), Stream.of("url=http://" + address)).toList();
  }

  @Override
  public String refusal() {
    return "422";
  }

  @Override
  public List<Integer> arrivals() {
    return List.copyOf(arrivals);
  }

  @Override
  public void acceptFixable() {
    acceptsFixable = true;
  }

  @Override
  public void close() {
    http.close();
  }
}
