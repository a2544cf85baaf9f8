package io.relais.admin.monitor;

import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Statistic;
import io.micrometer.core.instrument.Tag;
import io.relais.api.Json;
import io.relais.formats.Urls;
import io.relais.node.config.OtlpConfiguration;
import io.relais.runtime.Clock;
import io.relais.runtime.RepeatableRequest;
import io.relais.runtime.WebService;
import io.relais.runtime.Worker;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Sends all metrics to an OpenTelemetry collector over HTTP, as JSON or Protobuf. A failed request
/// is not retried, because the next request contains the new totals.
///
/// Owner: the exporter's thread. Limits: one request at a time, with a timeout of [#TIMEOUT].
public final class OtlpExporter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpExporter.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int CUMULATIVE = 2; // AGGREGATION_TEMPORALITY_CUMULATIVE

  private final OtlpSettings settings;
  private final Metrics source;
  private final String node;
  private final String version;
  private final Instant start;
  private final Clock clock;
  private final HttpClient http = WebService.client(TIMEOUT, null).build();
  private final Worker worker = Worker.platform("otlp", this::post);
  private boolean sendsJson;
  private boolean failing;

  public OtlpExporter(
      OtlpSettings settings, Metrics source, String node, String version, Clock clock) {
    this.settings = settings;
    this.source = source;
    this.clock = clock;
    start = clock.instant();
    sendsJson = settings.encoding() == OtlpConfiguration.Encoding.JSON;
    this.node = node;
    this.version = version;
    worker.startAfter(settings.interval());
  }

  private Duration post() throws InterruptedException {
    ObjectNode content = content();
    OtlpConfiguration.Encoding encoding = settings.encoding();
    String first = post(content, sendsJson);
    if (first != null
        && encoding == OtlpConfiguration.Encoding.AUTO
        && post(content, !sendsJson) == null) {
      sendsJson = !sendsJson;
      logStatusChange(null);
    } else {
      logStatusChange(first);
    }
    return settings.interval();
  }

  /// @return a description of the failure, or null on success
  private @Nullable String post(ObjectNode content, boolean asJson) throws InterruptedException {
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(Urls.forHttpClient(settings.url()))
              .timeout(TIMEOUT)
              .header("Content-Type", asJson ? "application/json" : "application/x-protobuf")
              .POST(
                  BodyPublishers.ofByteArray(
                      asJson
                          ? Json.MAPPER.writeValueAsBytes(content)
                          : OtlpProtobuf.encode(content)));
      settings.headers().forEach(request::header);
      int status =
          RepeatableRequest.send(http, request.build(), BodyHandlers.discarding())
              .get()
              .statusCode();
      return status / 100 == 2 ? null : "it responded with status " + status;
    } catch (IOException | ExecutionException e) {
      return WebService.problem(e);
    }
  }

  /// Logs one line when sending starts to fail, and one when it works again.
  private void logStatusChange(@Nullable String problem) {
    boolean works = problem == null;
    if (!works && !failing) {
      LOG.warn(
          "Cannot send metrics to {} (metrics.otlp): {}",
          WebService.shown(settings.url()),
          problem);
    } else if (works && failing) {
      LOG.info("Sending metrics to {} works again", WebService.shown(settings.url()));
    }
    failing = !works;
  }

  // ---- contents

  private ObjectNode content() {
    ObjectNode root = Json.MAPPER.createObjectNode();
    ObjectNode all = root.putArray("resourceMetrics").addObject();
    ArrayNode resource = all.putObject("resource").putArray("attributes");
    attribute(resource, "service.name", "relais");
    attribute(resource, "service.instance.id", node);
    attribute(resource, "service.version", version);
    ObjectNode scope = all.putArray("scopeMetrics").addObject();
    scope.putObject("scope").put("name", "io.relais").put("version", version);
    ArrayNode metrics = scope.putArray("metrics");
    String now = nanos(clock.instant());
    // the data points of each metric, one per combination of tags
    Map<String, ArrayNode> points = new LinkedHashMap<>();
    for (Meter meter : source.current()) {
      for (Measurement measurement : meter.measure()) {
        point(meter, measurement, now, metrics, points);
      }
    }
    return root;
  }

  private void point(
      Meter meter,
      Measurement measurement,
      String now,
      ArrayNode metrics,
      Map<String, ArrayNode> points) {
    boolean sum = measurement.getStatistic() == Statistic.COUNT;
    ArrayNode of =
        points.computeIfAbsent(
            meter.getId().getName(),
            name -> {
              ObjectNode metric = metrics.addObject().put("name", name);
              metric.put("description", String.valueOf(meter.getId().getDescription()));
              ObjectNode kind = metric.putObject(sum ? "sum" : "gauge");
              if (sum) {
                kind.put("aggregationTemporality", CUMULATIVE).put("isMonotonic", true);
              }
              return kind.putArray("dataPoints");
            });
    ObjectNode point = of.addObject();
    if (sum) {
      point.put("startTimeUnixNano", nanos(start));
    }
    point.put("timeUnixNano", now).put("asDouble", measurement.getValue());
    ArrayNode attributes = point.putArray("attributes");
    for (Tag tag : meter.getId().getTags()) {
      attribute(attributes, tag.getKey(), tag.getValue());
    }
  }

  private static void attribute(ArrayNode to, String key, String value) {
    to.addObject().put("key", key).putObject("value").put("stringValue", value);
  }

  private static String nanos(Instant time) {
    return Long.toString(
        // OTLP JSON encodes 64-bit integers as strings
        TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano());
  }

  @Override
  public void close() {
    worker.close();
    http.shutdownNow();
  }
}
