package io.relais.server.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.relais.api.Json;
import io.relais.node.config.LogFormat;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import tools.jackson.databind.node.ObjectNode;

/// Formats each log event as one line: time with UTC offset, level, short logger name and message.
/// Control characters in the message are escaped, so that clients cannot inject lines into the log.
/// In text format, a stack trace takes additional, indented lines. In JSON format, it stays on the
/// same line.
///
/// Owner: none; the appender calls this class under its lock.
final class LogLine extends LayoutBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").withZone(ZoneId.systemDefault());

  private volatile LogFormat format = LogFormat.TEXT;

  void setFormat(LogFormat newFormat) {
    format = newFormat;
  }

  @Override
  public String doLayout(ILoggingEvent event) {
    return format == LogFormat.JSON ? json(event) : text(event);
  }

  private static String json(ILoggingEvent event) {
    String logger = event.getLoggerName();
    ObjectNode fields =
        Json.MAPPER
            .createObjectNode()
            .put("time", TIME.format(Instant.ofEpochMilli(event.getTimeStamp())))
            .put("level", event.getLevel().toString().toLowerCase(Locale.ROOT))
            .put("component", Component.of(logger))
            .put("logger", logger.substring(logger.lastIndexOf('.') + 1))
            .put("message", event.getFormattedMessage());
    if (event.getKeyValuePairs() != null) {
      event
          .getKeyValuePairs()
          .forEach(pair -> fields.put(pair.key, Objects.toString(pair.value, null)));
    }
    if (event.getThrowableProxy() != null) {
      fields.put("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }
    var line = new StringBuilder();
    appendEscaped(fields.toString(), line);
    return line.append('\n').toString();
  }

  private static String text(ILoggingEvent event) {
    StringBuilder line = new StringBuilder(120);
    TIME.formatTo(Instant.ofEpochMilli(event.getTimeStamp()), line);
    String level = event.getLevel().toString();
    line.append(' ').append(level).append(" ".repeat(6 - level.length()));
    String logger = event.getLoggerName();
    line.append(logger, logger.lastIndexOf('.') + 1, logger.length()).append(": ");
    appendEscaped(event.getFormattedMessage(), line);
    line.append('\n');
    IThrowableProxy thrown = event.getThrowableProxy();
    if (thrown != null) {
      ThrowableProxyUtil.asString(thrown)
          .lines()
          .forEach(
              trace -> {
                line.append("    ");
                appendEscaped(trace.strip(), line);
                line.append('\n');
              });
    }
    return line.toString();
  }

  private static void appendEscaped(String text, StringBuilder line) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isISOControl(c)
          || Character.getType(c) == Character.FORMAT
          || c == '\u2028'
          || c == '\u2029') {
        line.append("\\u").append(String.format("%04x", (int) c));
      } else {
        line.append(c);
      }
    }
  }
}
