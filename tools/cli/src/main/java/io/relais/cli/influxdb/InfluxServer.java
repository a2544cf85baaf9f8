package io.relais.cli.influxdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/// Runs queries on one database of InfluxDB 1. Results arrive in chunks, so they can have any size.
///
/// Owner: one thread.
public final class InfluxServer implements AutoCloseable {
  interface SeriesReader {
    /// @param series part of a result, with `tags` and `values`. Times are in nanoseconds
    void read(JsonNode series) throws IOException;
  }

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(10))
          .build();
  private final URI url;
  private final String database;
  private final @Nullable String credentials;

  /// @param credentials the credentials as `user:password`, or null if the server needs none
  public InfluxServer(URI url, String database, @Nullable String credentials) {
    this.url = url;
    this.database = database;
    this.credentials = credentials;
  }

  String database() {
    return database;
  }

  /// Runs a query and returns all rows. Use this only for small results.
  List<JsonNode> rows(String query) throws IOException {
    List<JsonNode> rows = new ArrayList<>();
    query(query, series -> series.path("values").forEach(rows::add));
    return rows;
  }

  /// @throws IOException if the query fails or the result is incomplete
  void query(String query, SeriesReader reader) throws IOException {
    HttpResponse<InputStream> response = send(query);
    try (InputStream body = response.body()) {
      if (response.statusCode() != 200) {
        throw new IOException(
            "InfluxDB at %s responded with the status %d: %s%s"
                .formatted(
                    url,
                    response.statusCode(),
                    new String(body.readNBytes(300), UTF_8).strip(),
                    response.statusCode() == 401
                        ? ". Set INFLUX_USERNAME and INFLUX_PASSWORD"
                        : ""));
      }
      readChunks(body, query, reader);
    } catch (JacksonException e) {
      throw new IOException(
          "The response of %s is incomplete, or is not from InfluxDB 1: %s"
              .formatted(url, e.getOriginalMessage()),
          e);
    }
  }

  private void readChunks(InputStream body, String query, SeriesReader reader) throws IOException {
    boolean isComplete = false;
    try (MappingIterator<JsonNode> chunks =
        JsonMapper.shared().readerFor(JsonNode.class).readValues(body)) {
      while (chunks.hasNext()) {
        JsonNode chunk = chunks.next();
        JsonNode result = chunk.path("results").path(0);
        JsonNode error = chunk.has("error") ? chunk.get("error") : result.get("error");
        if (error != null) {
          throw new IOException(
              "InfluxDB cannot run %.200s: %s".formatted(query, error.asString()));
        }
        for (JsonNode series : result.path("series")) {
          reader.read(series);
        }
        isComplete = result.isObject() && !result.path("partial").asBoolean(false);
      }
    }
    if (!isComplete) {
      throw new IOException(
          "InfluxDB ended the result of %.200s early; see its log".formatted(query));
    }
  }

  private HttpResponse<InputStream> send(String query) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                URI.create(
                    url.toString().replaceFirst("/$", "")
                        + "/query?epoch=ns&chunked=true&chunk_size=1000&db="
                        + URLEncoder.encode(database, UTF_8)))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString("q=" + URLEncoder.encode(query, UTF_8)));
    if (credentials != null) {
      request.header(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
    }
    try {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    } catch (IOException e) {
      throw new IOException(
          "Cannot reach InfluxDB at %s (%s); give its address with --from".formatted(url, e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("The request to InfluxDB was interrupted", e);
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
