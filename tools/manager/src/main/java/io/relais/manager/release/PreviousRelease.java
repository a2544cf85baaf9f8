package io.relais.manager.release;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The oldest release whose nodes work in one cluster with the manager's own version.
public final class PreviousRelease {
  public static final String VERSION = "1.4.0";

  private static final Pattern MAJOR_MINOR = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})");

  private PreviousRelease() {}

  /// Whether a package is older than the previous release. Returns false for an ID that does not
  /// start with a version number, such as that of another broker.
  public static boolean isNewerThan(String packageId) {
    int[] version = numbers(packageId);
    return version.length > 0 && Arrays.compare(version, numbers(VERSION)) < 0;
  }

  private static int[] numbers(String version) {
    Matcher found = MAJOR_MINOR.matcher(version);
    return found.lookingAt()
        ? new int[] {Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))}
        : new int[0];
  }
}
