/// A JUnit extension that provides an MQTT broker or cluster to tests.
module io.relais.junit {
  requires transitive io.relais.embedded;
  requires transitive org.junit.jupiter.api;

  exports io.relais.junit;
}
