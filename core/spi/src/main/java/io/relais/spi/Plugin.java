package io.relais.spi;

import java.util.List;

/// Adds something to Relais. Name the class in `META-INF/services/io.relais.spi.Plugin`, and put
/// its jar into the folder that the key `plugins` names, or on the class path of an embedded
/// broker.
public interface Plugin {
  /// For logs, metrics and the dashboard: 1 to 64 lower-case letters, digits and `-`.
  String name();

  /// What it offers. Nothing of it runs until the configuration asks for it.
  List<Extension> extensions();
}
