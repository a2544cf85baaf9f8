package io.relais.formats;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits a CSV string into rows (RFC 4180). A quoted field may contain line breaks.
///
/// Owner: the thread that reads.
public final class CsvReader {
  private final String text;
  private final char separator;
  private int at;
  private int line;
  private int currentLine = 1;
  private boolean open;
  private final BitSet quoted = new BitSet();

  public CsvReader(String text, char separator) {
    this.text = text;
    this.separator = separator;
  }

  /// The line number where the last row began.
  public int line() {
    return line;
  }

  /// Whether the text ended inside a quoted field.
  public boolean isOpen() {
    return open;
  }

  /// Whether a cell of the last row was in quotes.
  public boolean wasQuoted(int cell) {
    return quoted.get(cell);
  }

  /// @return the cells of the next row, or null at the end of the input
  public @Nullable List<String> next() {
    if (at >= text.length()) {
      return null;
    }
    line = currentLine;
    quoted.clear();
    List<String> cells = new ArrayList<>();
    var cell = new StringBuilder();
    while (at < text.length()) {
      char next = text.charAt(at++);
      boolean endsLine = next == '\n' || next == '\r' && !text.startsWith("\n", at);
      if (endsLine) {
        currentLine++;
      }
      if (open) {
        if (next != '"') {
          cell.append(next);
        } else if (text.startsWith("\"", at)) {
          cell.append('"');
          at++;
        } else {
          open = false;
        }
      } else if (next == '"' && cell.isEmpty()) {
        open = true;
        quoted.set(cells.size());
      } else if (next == separator) {
        cells.add(cell.toString());
        cell.setLength(0);
      } else if (endsLine) {
        break;
      } else if (next != '\r') {
        cell.append(next);
      }
    }
    cells.add(cell.toString());
    return cells;
  }
}
