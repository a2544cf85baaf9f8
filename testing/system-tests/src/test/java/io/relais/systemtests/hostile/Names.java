package io.relais.systemtests.hostile;

/// The forms of client IDs, user names, topics and filters that cost a node different amounts of
/// memory.
enum Names {
  SHORT(""),
  DEEP("/level".repeat(100)),
  LONG("/" + "x".repeat(60_000));

  private final String suffix;

  Names(String suffix) {
    this.suffix = suffix;
  }

  /// Returns a name that differs from the others in its first level.
  String of(int number) {
    return "n" + number + suffix;
  }
}
