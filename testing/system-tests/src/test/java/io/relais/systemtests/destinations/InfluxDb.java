package io.relais.systemtests.destinations;

import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.testkit.InfluxProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;

/// InfluxDB behind a gateway that refuses devices, because InfluxDB has no rules for that.
final class InfluxDb implements Server {
  private final InfluxProcess server;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final FakeHttpServer gateway = new FakeHttpServer().on("/", this::forward);
  private volatile boolean acceptsFixable;

  InfluxDb(Path directory) throws IOException, InterruptedException {
    server = new InfluxProcess(directory);
    server.query("", "CREATE DATABASE plant");
  }

  private Response forward(Request request) throws IOException, InterruptedException {
    if (HttpService.isRefused(request.body(), acceptsFixable)) {
      return new Response(422);
    }
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(URI.create(server.url() + request.uri()))
                .header("Authorization", request.header("Authorization"))
                .POST(HttpRequest.BodyPublishers.ofString(request.body()))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    return new Response(response.statusCode(), response.body());
  }

  @Override
  public int port() {
    return gateway.port();
  }

  @Override
  public List<String> settings(String address) {
    return List.of(
        "type=influxdb",
        "version=1",
        "url=http://" + address,
        "database=plant",
        "username=" + InfluxProcess.USER,
        "password=" + InfluxProcess.PASSWORD);
  }

  @Override
  public String refusal() {
    return "422";
  }

  @Override
  public List<Integer> arrivals() throws IOException, InterruptedException {
    return Device.numbersIn(server.query("plant", "SELECT label FROM plant"));
  }

  @Override
  public boolean storesOnce() {
    return true;
  }

  @Override
  public void acceptFixable() {
    acceptsFixable = true;
  }

  @Override
  public void close() {
    gateway.close();
    http.shutdownNow();
    server.close();
  }
}
