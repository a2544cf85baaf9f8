package io.relais.benchmarks;

/// The benchmark results that are the input of the multi-cluster simulation
/// `testing/benchmarks/cells`. All come from machines with two processors, which the nodes shared
/// with the load generator. A test checks that each number appears in the file that it is quoted
/// from.
enum Cost {
  LOG_RATE("80,896", " messages/s", "stored by a cluster", "cluster.txt"),
  ACK_MICROS("16,908", " us", "until PUBACK at that rate", "cluster.txt"),
  QUIET_ACK_MICROS("5,407", " us", "until PUBACK at 5,000 a second", "cluster.txt"),
  MOVE_MILLIS("11,717", " ms", "for 10,000 clients to return", "cluster.txt"),
  ELECTION_MILLIS("157", "", "ms without a leader, the longest", "cluster.txt"),
  RESUME_RATE("11,717", "", "sessions/s resumed by a single node", "durability.txt"),
  ACCEPT_RATE("7,493", "", "connections/s of a warm node", "run.txt"),
  FILTER_BYTES("970", " bytes", "for a filter in the topic tree", "scale.txt"),
  CONNECTION_KIB("5.8", " KiB", "for a connection with a subscription", "performance.md"),
  LOGIN_RATE("15", " logins", "a second with Argon2id", "performance.md");

  private final String figure;
  private final String unit;
  private final String meaning;
  private final String file;

  /// @param figure the number, exactly as it is written in `file`
  /// @param unit the text that follows the number in `file`
  Cost(String figure, String unit, String meaning, String file) {
    this.figure = figure;
    this.unit = unit;
    this.meaning = meaning;
    this.file = file;
  }

  double value() {
    return Double.parseDouble(figure.replace(",", ""));
  }

  String quote() {
    return figure + unit;
  }

  String meaning() {
    return meaning;
  }

  /// Returns the path of the file that contains the figure, relative to the repository root.
  String source() {
    return (file.endsWith(".md") ? "docs/" : "testing/benchmarks/results/") + file;
  }
}
