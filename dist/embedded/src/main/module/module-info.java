// The module is open because relais-rocksdb and the other optional jars use this module's internal
// packages at run time.

/// An MQTT broker that runs inside a Java application.
open module io.relais.embedded {
  requires transitive relais.api;
  requires transitive io.relais.spi;
  requires com.google.re2j;
  requires com.nimbusds.jose.jwt;
  requires com.ongres.saslprep;
  requires de.siegmar.fastcsv;
  requires java.logging;
  requires java.naming;
  requires java.sql;
  requires jdk.httpserver;
  requires jdk.management;
  requires jdk.unsupported;
  requires org.jspecify;
  requires org.slf4j;
  requires password4j;
  requires tools.jackson.dataformat.yaml;
  requires static jakarta.mail;
  requires static jdk.jfr;
  requires static org.bouncycastle.pkix;
  requires static org.bouncycastle.provider;
  requires static org.eclipse.angus.mail;

  exports io.relais.embedded;

  uses io.relais.broker.tenant.MessageCopier;
  uses io.relais.node.FeatureFactory;
  uses io.relais.spi.Plugin;

  provides io.relais.broker.tenant.MessageCopier with
      io.relais.features.sparkplug.BirthCertificates;
  provides io.relais.node.FeatureFactory with
      io.relais.features.alarms.AlarmsFeature.Factory,
      io.relais.features.connectors.ConnectorsFeature.Factory,
      io.relais.features.telemetry.TelemetryFeature.Factory,
      io.relais.features.webhooks.WebhooksFeature.Factory;
  provides io.relais.spi.toolkit.Toolkit with
      io.relais.node.NodeToolkit;
}
