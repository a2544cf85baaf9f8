package io.relais.features.influxql;

import io.relais.api.Json;
import io.relais.runtime.problem.ApiException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// Writes the JSON of a response, statement by statement. The response is a single line, so it is
/// also valid as the only chunk of a `chunked` response.
///
/// Owner: the thread of the request.
final class ResponseWriter {
  private final JsonGenerator json;
  private final long epochNanos; // nanoseconds per time unit, or 0 for RFC 3339 timestamps
  private int statementId;

  /// @param epoch the unit of timestamps, or empty for RFC 3339 timestamps
  ResponseWriter(OutputStream response, String epoch, boolean isPretty) {
    epochNanos = TimeLiterals.unitNanos(epoch);
    if (epochNanos == 0 && !epoch.isEmpty() && !epoch.equals("rfc3339")) {
      throw ApiException.badRequest("invalid epoch '" + epoch + "'; use ns, u, ms, s, m or h");
    }
    json =
        (isPretty ? Json.MAPPER.writerWithDefaultPrettyPrinter() : Json.MAPPER.writer())
            .createGenerator(response);
    json.writeStartObject().writeArrayPropertyStart("results");
  }

  void writeResult(List<ResultSeries> result, Set<String> warnings, ZoneId zone) {
    startStatement();
    if (!result.isEmpty()) {
      json.writeArrayPropertyStart("series");
      result.forEach(series -> writeSeries(series, zone));
      json.writeEndArray();
    }
    if (!warnings.isEmpty()) {
      json.writeArrayPropertyStart("messages");
      for (String warning : warnings) {
        json.writeStartObject()
            .writeStringProperty("level", "warning")
            .writeStringProperty("text", warning)
            .writeEndObject();
      }
      json.writeEndArray();
    }
    json.writeEndObject();
  }

  void writeError(String message) {
    startStatement();
    json.writeStringProperty("error", message).writeEndObject();
  }

  void finish() {
    json.writeEndArray().writeEndObject().writeRaw('\n').close();
  }

  private void startStatement() {
    json.writeStartObject().writeNumberProperty("statement_id", statementId++);
  }

  private void writeSeries(ResultSeries series, ZoneId zone) {
    json.writeStartObject();
    if (!series.name().isEmpty()) {
      json.writeStringProperty("name", series.name());
    }
    if (!series.tags().isEmpty()) {
      json.writeObjectPropertyStart("tags");
      series.tags().forEach(json::writeStringProperty);
      json.writeEndObject();
    }
    json.writeArrayPropertyStart("columns");
    series.columns().forEach(json::writeString);
    json.writeEndArray().writeArrayPropertyStart("values");
    for (Row row : series.rows()) {
      json.writeStartArray();
      if (series.hasTime()) {
        writeTime(row.timeNanos, zone);
      }
      for (Object value : row.values) {
        writeValue(value);
      }
      json.writeEndArray();
    }
    json.writeEndArray().writeEndObject();
  }

  private void writeTime(long nanos, ZoneId zone) {
    if (epochNanos > 0) {
      json.writeNumber(nanos / epochNanos);
    } else {
      json.writeString(
          DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
              Instant.EPOCH.plusNanos(nanos).atZone(zone)));
    }
  }

  private void writeValue(@Nullable Object value) {
    switch (value) {
      case null -> json.writeNull();
      case Double number -> writeFloat(number);
      case Long integer -> json.writeNumber(integer);
      case Boolean truth -> json.writeBoolean(truth);
      default -> json.writeString((String) value);
    }
  }

  /// Writes a float as InfluxDB does, such as `21` or `12345678.5`, where Java would write `21.0`
  /// and `1.23456785E7`. This matters because the `influx` shell prints numbers exactly as it
  /// receives them.
  private void writeFloat(double number) {
    double magnitude = Math.abs(number);
    if (!Double.isFinite(number)) {
      json.writeNull();
    } else if (magnitude < 1e15 && number == Math.rint(number)) {
      json.writeNumber((long) number);
    } else if ((magnitude >= 1e7 && magnitude < 1e21) || (magnitude >= 1e-6 && magnitude < 1e-3)) {
      json.writeNumber(BigDecimal.valueOf(number).stripTrailingZeros().toPlainString());
    } else {
      json.writeNumber(number);
    }
  }
}
