// The module is open because relais-rocksdb and the other optional jars use this module's internal
// packages at run time. There is no `provides` clause for the built-in features, such as alarms,
// because FeatureFactories loads them from the list in the resource released-features.txt.

/// An MQTT broker that runs inside a Java application.
open module io.relais.embedded {
  requires transitive relais.api;
  requires transitive io.relais.spi;
  requires com.nimbusds.jose.jwt;
  requires com.ongres.saslprep;
  requires java.logging;
  requires java.naming;
  requires java.sql;
  requires jdk.httpserver;
  requires jdk.management;
  requires jdk.unsupported;
  requires org.jspecify;
  requires org.slf4j;
  requires password4j;
  requires re2j;
  requires tools.jackson.dataformat.yaml;
  requires static jakarta.mail;
  requires static jdk.jfr;
  requires static org.bouncycastle.pkix;
  requires static org.bouncycastle.provider;
  requires static org.eclipse.angus.mail;

  exports io.relais.embedded;

  uses io.relais.broker.MessageCopier;
  uses io.relais.node.FeatureFactory;
  uses io.relais.spi.Plugin;

  provides io.relais.broker.MessageCopier with
      io.relais.features.sparkplug.BirthCertificates;
  provides io.relais.spi.toolkit.Toolkit with
      io.relais.node.NodeToolkit;
}
