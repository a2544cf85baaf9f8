package io.relais.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.relais.api.Json;
import io.relais.node.config.LogFormat;
import io.relais.node.loader.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

class LogLineTest {
  private final Logger logger =
      new LoggerContext().getLogger("io.relais.broker.connection.Connection");

  @Test
  void an_event_is_one_line_even_if_a_client_chose_its_text() {
    LoggingEvent event = event("client {} left", null, "a\r\n2026-01-01 ERROR forged\u2028x");

    String line = new LogLine().doLayout(event);

    assertThat(line)
        .matches(
            "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}(Z|[+-]\\d\\d:\\d\\d) INFO  Connection: client"
                + " a\\\\u000d\\\\u000a2026-01-01 ERROR forged\\\\u2028x left\\n");
  }

  @Test
  void a_stack_trace_is_indented() {
    String text = new LogLine().doLayout(event("failed", new IllegalStateException("why")));

    assertThat(text.lines().skip(1)).isNotEmpty().allMatch(trace -> trace.startsWith("    "));
    assertThat(text).contains("IllegalStateException: why");
  }

  @Test
  void logback_uses_this_set_up_and_the_level_can_be_changed() {
    Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    assertThat(root.getAppender("stderr")).isNotNull();

    follow("log.level=warn", "log.levels.mqtt=debug");
    assertThat(
            LoggerFactory.getLogger("io.relais.broker.connection.ConnectHandler").isDebugEnabled())
        .isTrue();
    assertThat(LoggerFactory.getLogger("io.relais.broker.access.Passwords").isInfoEnabled())
        .isFalse();

    assertThat(root.getLevel()).isEqualTo(Level.WARN);
    follow();
    assertThat(
            LoggerFactory.getLogger("io.relais.broker.connection.ConnectHandler").isDebugEnabled())
        .isFalse();
    assertThat(root.getLevel()).isEqualTo(Level.INFO);
  }

  @Test
  void levels_from_a_custom_logback_file_are_kept() {
    Logger cluster = (Logger) LoggerFactory.getLogger("io.relais.cluster");
    cluster.setLevel(Level.DEBUG);
    System.setProperty("logback.configurationFile", "own.xml");
    try {
      follow();
      assertThat(cluster.getLevel()).isEqualTo(Level.DEBUG);
    } finally {
      System.clearProperty("logback.configurationFile");
      follow();
    }
  }

  private static void follow(String... settings) {
    StderrLog.follow(
        ConfigurationLoader.load(
                new ConfigurationLoader.Sources(null, Map.of(), List.of(), List.of(settings)))
            .configuration()
            .log());
  }

  @Test
  void as_json_a_stack_trace_stays_on_the_line() {
    var layout = new LogLine();
    layout.setFormat(LogFormat.JSON);

    String line =
        layout.doLayout(event("{} failed", new IllegalStateException("why"), "a\"\n\u2028"));

    assertThat(line).hasLineCount(1).doesNotContain("\u2028");
    JsonNode fields = Json.MAPPER.readTree(line);
    assertThat(fields.path("message").asString()).isEqualTo("a\"\n\u2028 failed");
    assertThat(fields.path("exception").asString()).contains("IllegalStateException: why");
  }

  private LoggingEvent event(String message, @Nullable Throwable thrown, Object... arguments) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName(logger.getName());
    event.setLoggerContext(logger.getLoggerContext());
    event.setLevel(Level.INFO);
    event.setMessage(message);
    event.setArgumentArray(arguments);
    if (thrown != null) {
      event.setThrowableProxy(new ThrowableProxy(thrown));
    }
    return event;
  }
}
