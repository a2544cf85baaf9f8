package io.relais.server.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.relais.server.config.LogConfiguration;
import io.relais.server.config.LogLevel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/// Sets Logback up without files: one line per event on standard error, from [LogLevel#INFO] on.
/// Logback finds it as a service, so that nothing searches the class path for files at start. Who
/// wants another set-up gives the JVM `-Dlogback.configurationFile=FILE`.
///
/// Owner: Logback calls it once, before the first event.
public final class StderrLog extends ContextAwareBase implements Configurator {
  /// gRPC logs to the JDK, past this log. The JDK keeps a level only as long as somebody has the
  /// logger.
  private static final java.util.logging.Logger GRPC =
      java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty");

  private static final java.util.logging.Logger POSTGRESQL =
      java.util.logging.Logger.getLogger("org.postgresql");

  private static final LogLine LINE = new LogLine();

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (hasOwnFile()) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    LINE.setContext(context);
    LINE.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(LINE);
    encoder.start();
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(context);
    appender.setName("stderr");
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.start();
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.INFO);
    root.addAppender(appender);
    // Netty says at debug which of its tricks work here, thousands of lines that nobody asked for
    // with log.level: debug.
    context.getLogger("io.netty").setLevel(Level.INFO);
    // It warns of a machine without a MAC address, which it needs only to name its channels.
    context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    // Ratis tells of each step of an election, and of each try to reach a node that is away. Relais
    // says who leads.
    context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
    setClientLevel(context, Level.OFF);
    GRPC.setLevel(java.util.logging.Level.SEVERE);
    POSTGRESQL.setLevel(java.util.logging.Level.OFF); // Relais reports its failures itself
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /// Sets the format and the levels.
  public static void follow(LogConfiguration configuration) {
    LINE.setFormat(configuration.format());
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context
          .getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
          .setLevel(Level.valueOf(configuration.level().name()));
      if (!hasOwnFile()) {
        setClientLevel(
            context,
            configuration.levels().connectors() == LogLevel.DEBUG ? Level.INFO : Level.OFF);
      }
      for (Component component : Component.values()) {
        if (hasOwnFile() && component.level(configuration.levels()) == null) {
          continue; // the levels of that file stay
        }
        LogLevel level =
            Objects.requireNonNullElse(
                component.level(configuration.levels()), configuration.level());
        component
            .loggers()
            .forEach(name -> context.getLogger(name).setLevel(Level.valueOf(level.name())));
      }
    }
  }

  /// These libraries log each attempt to connect. Relais reports their failures itself.
  private static void setClientLevel(LoggerContext context, Level level) {
    for (String library :
        List.of("org.apache.kafka", "com.rabbitmq", "redis.clients", "org.mariadb")) {
      context.getLogger(library).setLevel(level);
    }
  }

  private static boolean hasOwnFile() {
    return System.getProperty("logback.configurationFile") != null;
  }
}
