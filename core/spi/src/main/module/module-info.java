/// The interfaces that Relais plugins implement, and a toolkit for writing sinks.
module io.relais.spi {
  requires static org.jspecify;

  exports io.relais.spi;
  exports io.relais.spi.toolkit;

  uses io.relais.spi.toolkit.Toolkit;
}
