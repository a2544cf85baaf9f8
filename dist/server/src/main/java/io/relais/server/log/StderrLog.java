package io.relais.server.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.relais.node.config.LogConfiguration;
import io.relais.node.config.LogLevel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/// Configures Logback without a configuration file: one line per event on standard error, at
/// [LogLevel#INFO] and above. Logback loads this class as a service, which avoids a search of the
/// class path for configuration files at startup. To use another configuration, start the JVM with
/// `-Dlogback.configurationFile=FILE`.
///
/// Owner: Logback calls it once, before the first event.
public final class StderrLog extends ContextAwareBase implements Configurator {
  /// The PostgreSQL driver logs through `java.util.logging`, bypassing Logback. The JDK keeps a
  /// logger's level only while the logger is referenced, which is why this field exists.
  private static final java.util.logging.Logger POSTGRESQL =
      java.util.logging.Logger.getLogger("org.postgresql");

  private static final LogLine LINE = new LogLine();

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (hasCustomConfigFile()) {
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
    // At debug level, Netty logs thousands of lines about the platform features that it detects,
    // which users of log.level: debug do not want.
    context.getLogger("io.netty").setLevel(Level.INFO);
    // Netty warns if the machine has no MAC address, which it needs only for channel IDs.
    context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    // Ratis logs every step of an election, and every attempt to reach an offline node. These lines
    // are not needed, because Relais logs which node is the leader.
    context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
    setClientLevel(context, Level.OFF);
    POSTGRESQL.setLevel(java.util.logging.Level.OFF); // Relais itself reports the driver's failures
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /// Applies the configured log format and levels.
  public static void follow(LogConfiguration configuration) {
    LINE.setFormat(configuration.format());
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context
          .getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
          .setLevel(Level.valueOf(configuration.level().name()));
      if (!hasCustomConfigFile()) {
        setClientLevel(
            context,
            configuration.levels().connectors() == LogLevel.DEBUG ? Level.INFO : Level.OFF);
      }
      for (Component component : Component.values()) {
        if (hasCustomConfigFile() && component.level(configuration.levels()) == null) {
          continue; // keep the levels from the user's Logback file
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

  /// Sets the log level of the connectors' client libraries. They log every connection attempt, and
  /// Relais reports their failures itself.
  private static void setClientLevel(LoggerContext context, Level level) {
    for (String library :
        List.of("org.apache.kafka", "com.rabbitmq", "redis.clients", "org.mariadb")) {
      context.getLogger(library).setLevel(level);
    }
  }

  private static boolean hasCustomConfigFile() {
    return System.getProperty("logback.configurationFile") != null;
  }
}
