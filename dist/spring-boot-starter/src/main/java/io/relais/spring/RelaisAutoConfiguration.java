package io.relais.spring;

import io.relais.embedded.Relais;
import io.relais.embedded.RelaisBuilder;
import io.relais.spi.Authenticator;
import io.relais.spi.Authorizer;
import io.relais.spi.Interceptor;
import io.relais.spi.Plugin;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/// Starts an embedded broker as a [Relais] bean, unless the application defines such a bean itself.
///
/// The broker uses all beans of the types [Authenticator], [Authorizer], [Interceptor], [Plugin]
/// and [RelaisCustomizer], in Spring's bean order. These beans are created before the broker, so if
/// one of them needs the broker, inject an `ObjectProvider<Relais>`.
///
/// # Properties
///
/// - `relais.enabled`: whether to start a broker. The default is true.
/// - `relais.port`: the MQTT port on 127.0.0.1. The default is any free port.
/// - `relais.listen`: a list of listener addresses, as for [RelaisBuilder#listen].
/// - `relais.data`: the data directory. By default, all data is kept in memory.
/// - `relais.dashboard-port`: the dashboard's port on 127.0.0.1. By default, the dashboard is off.
/// - `relais.config-file`: the path of a Relais configuration file.
/// - `relais.settings`: a map of any other settings, as for [RelaisBuilder#set].
/// - `relais.open-early`: whether to serve clients while the application starts and stops. The
///   default is false.
///
/// # Lifecycle
///
/// The broker binds its ports when its bean is created. If the broker cannot start, neither does
/// the application. Clients wait until the application is ready. If its `ApplicationRunner` or
/// `CommandLineRunner` beans take longer than 10 seconds, clients are admitted without waiting for
/// them. At shutdown, clients are disconnected before the application's beans stop, and the
/// application's message listeners get up to 10 seconds to process the remaining messages. The
/// broker therefore acknowledges no message while the application is not listening.
///
/// If a bean connects to this broker as an MQTT client during startup, it would be kept waiting
/// too, so set `relais.open-early` to true. The application's listeners can then miss messages that
/// arrive during startup or shutdown.
///
/// # Monitoring
///
/// If Actuator is on the class path, the starter adds the `relais` health indicator. If Micrometer
/// is on the class path, the starter adds the metrics `relais.clients`, `relais.sessions` and
/// `relais.messages.*`.
@AutoConfiguration
@ConditionalOnProperty(name = "relais.enabled", matchIfMissing = true)
@EnableConfigurationProperties(RelaisProperties.class)
@Import({Monitoring.OfBoot3.class, Monitoring.OfBoot4.class, Monitoring.OfMicrometer.class})
public final class RelaisAutoConfiguration {
  @Bean
  @Lazy(false)
  @ConditionalOnMissingBean
  Relais relais(
      RelaisProperties properties,
      ClientAdmission admission,
      ObjectProvider<Authenticator> authenticators,
      ObjectProvider<Authorizer> authorizers,
      ObjectProvider<Interceptor> interceptors,
      ObjectProvider<Plugin> plugins,
      ObjectProvider<RelaisCustomizer> customizers) {
    RelaisBuilder builder = Relais.builder();
    properties.applyTo(builder);
    authenticators.orderedStream().forEach(builder::authenticator);
    authorizers.orderedStream().forEach(builder::authorizer);
    interceptors.orderedStream().forEach(builder::interceptor);
    plugins.orderedStream().forEach(builder::plugin);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return properties.openEarly() ? builder.start() : admission.start(builder);
  }

  @Bean
  ClientAdmission relaisClientAdmission(ApplicationContext context) {
    return new ClientAdmission(context);
  }
}
