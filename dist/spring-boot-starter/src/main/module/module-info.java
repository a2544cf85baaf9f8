/// A Spring Boot starter that runs an embedded MQTT broker as a bean.
open module io.relais.spring {
  requires transitive io.relais.embedded;
  requires org.slf4j;
  requires spring.beans;
  requires spring.boot;
  requires spring.boot.autoconfigure;
  requires spring.context;

  exports io.relais.spring;
}
