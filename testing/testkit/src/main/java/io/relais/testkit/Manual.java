package io.relais.testkit;

import java.io.IOException;
import java.nio.file.Files;

/// Reads the commands that users paste from the pages in `docs`.
public final class Manual {
  private Manual() {}

  /// Returns the first code block below a heading in the page of the manual with this name.
  public static String documented(String name, String heading) throws IOException {
    String page = Files.readString(Commands.inRepository("docs/" + name + ".md"));
    return page.substring(page.indexOf("# " + heading + "\n")).split("```[a-z]*\n", 3)[1];
  }
}
