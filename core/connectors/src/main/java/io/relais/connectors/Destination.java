package io.relais.connectors;

/// A sink, bridge or webhook that can have set-aside messages.
///
/// @param name the name of the sink, or the name under which the store keeps the backlog of the
///   bridge or webhook
public record Destination(String kind, String name) {
  public static final String SINK = "sink";
  public static final String BRIDGE = "bridge";
  public static final String WEBHOOK = "webhook";

  /// @param key the result of [#key]
  public static Destination of(String key) {
    int slash = key.indexOf('/');
    return new Destination(key.substring(0, Math.max(0, slash)), key.substring(slash + 1));
  }

  /// The name of the destination's list in the store.
  public String key() {
    return kind + "/" + name;
  }

  /// The name in the configuration, without a tenant or a number.
  public String entry() {
    return name.split("[~@]", 2)[0];
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
