package io.relais.benchmarks;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/// The clients of a simulated installation, numbered site by site. The sizes of the sites follow
/// Zipf's law.
///
/// Owner: any thread, because the object is immutable.
final class Population {
  private final int[] siteOf;
  // the first client of each site; the last element is the number of clients
  private final int[] firstOf;
  private final long salt;

  Population(int clients, int sites, double skew, int seed) {
    double[] below = new double[sites + 1];
    for (int site = 0; site < sites; site++) {
      below[site + 1] = below[site] + StrictMath.pow(site + 1, -skew);
    }
    siteOf = new int[clients];
    firstOf = new int[sites + 1];
    for (int site = 0; site < sites; site++) {
      firstOf[site + 1] = (int) Math.round(clients * below[site + 1] / below[sites]);
      Arrays.fill(siteOf, firstOf[site], firstOf[site + 1], site);
    }
    salt = mix(seed);
  }

  int clients() {
    return siteOf.length;
  }

  int sites() {
    return firstOf.length - 1;
  }

  int site(int client) {
    return siteOf[client];
  }

  int size(int site) {
    return firstOf[site + 1] - firstOf[site];
  }

  int numberInSite(int client) {
    return client - firstOf[site(client)];
  }

  /// Returns a random client from the same site as `client`.
  int neighbor(int client, RandomGenerator random) {
    return firstOf[site(client)] + random.nextInt(size(site(client)));
  }

  /// Simulates a well-distributed hash of a name. The result is never negative.
  int hash(long name) {
    return (int) (mix(name + salt) >>> 33);
  }

  /// The mixing function of SplitMix64.
  private static long mix(long value) {
    long bits = (value + 1) * 0x9E3779B97F4A7C15L;
    bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return bits ^ (bits >>> 31);
  }
}
