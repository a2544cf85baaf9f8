package io.relais.systemtests;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;

/// Reads the examples of the manual, so that tests run them as they are printed.
public final class ManualExamples {
  private ManualExamples() {}

  /// Returns the first YAML block below a second-level heading of a page in `docs`.
  public static String yaml(String page, String heading) throws IOException {
    String text = Files.readString(Commands.inRepository("docs/" + page));
    return text.split("\n## " + heading + "\n", 2)[1].split("```yaml\n", 2)[1].split("```", 2)[0];
  }
}
