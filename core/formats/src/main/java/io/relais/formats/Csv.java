package io.relais.formats;

import de.siegmar.fastcsv.reader.CsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.RecordType;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits CSV (RFC 4180) into rows, with FastCSV. A quoted cell may contain line breaks, and may
/// have whitespace around its quotes.
///
/// Owner: the thread that reads. Limits: [#ROW_CHARS_MAX].
public final class Csv {
  public static final int ROW_CHARS_MAX = 1 << 20;

  /// A row. An empty line has one empty cell.
  ///
  /// @param line the number of the line on which the row begins, starting at 1
  /// @param quoted the indexes of the cells that were in quotes
  public record Row(long line, List<String> cells, BitSet quoted) {}

  /// The message follows the name of the row, as in "Line 3 has an unclosed quotation mark". It
  /// contains nothing from the text, which may hold passwords.
  public static final class InvalidCsvException extends Exception {
    private static final long serialVersionUID = 1L;

    private final long line;

    private InvalidCsvException(long line, String problem) {
      super(problem, null, false, false);
      this.line = line;
    }

    public long line() {
      return line;
    }
  }

  private final RowBuilder builder = new RowBuilder();
  private final Iterator<Row> rows;

  public Csv(String text, char separator) {
    rows = dialect(separator).build(builder, text).iterator();
  }

  /// @param titleLines the number of lines to skip, which need not be CSV. The text must have them
  /// @throws UncheckedIOException if the reader fails, also from [#next]
  public Csv(Reader text, char separator, int titleLines) {
    CsvReader<Row> reader = dialect(separator).build(builder, text);
    reader.skipLines(titleLines);
    rows = reader.iterator();
  }

  private static CsvReader.CsvReaderBuilder dialect(char separator) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .trimWhitespacesAroundQuotes(true)
        .allowUnclosedQuote(false)
        .skipEmptyLines(false)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .maxBufferSize(ROW_CHARS_MAX);
  }

  /// Tries to read one row, for callers that look for a header and its separator.
  ///
  /// @param titleLines the number of lines above the row. The text must have them
  /// @return null if there is no valid row with this separator
  public static @Nullable Row tryRow(String text, char separator, int titleLines) {
    try {
      return new Csv(new StringReader(text), separator, titleLines).next();
    } catch (InvalidCsvException e) {
      return null;
    }
  }

  /// @return null at the end of the text
  public @Nullable Row next() throws InvalidCsvException {
    try {
      return rows.hasNext() ? rows.next() : null;
    } catch (CsvParseException e) {
      if (e.getCause() != null) {
        throw e; // FastCSV has wrapped an unexpected failure
      }
      throw new InvalidCsvException(builder.line, problem(String.valueOf(e.getMessage())));
    }
  }

  /// FastCSV tells its errors apart only by their messages, which quote the text.
  private static String problem(String message) {
    if (message.startsWith("Unclosed")) {
      return "has an unclosed quotation mark";
    }
    return message.startsWith("Unexpected character")
        ? "has text after a closing quotation mark (inside quotes, write \" as \"\")"
        : "has more than a million characters, or an unclosed quotation mark";
  }

  private static final class RowBuilder extends CsvCallbackHandler<Row> {
    private long line;
    private int chars;
    private List<String> cells = List.of();
    private BitSet quoted = new BitSet(0);

    @Override
    protected void beginRecord(long startingLine) {
      line = startingLine;
      chars = -1; // the first cell has no separator
      cells = new ArrayList<>();
      quoted = new BitSet(0);
    }

    @Override
    protected void addField(char[] buffer, int offset, int length, boolean isQuoted) {
      chars += length + 1;
      if (chars > ROW_CHARS_MAX) {
        throw new CsvParseException("The row is too long");
      }
      if (isQuoted) {
        quoted.set(cells.size());
      }
      cells.add(length == 0 ? "" : new String(buffer, offset, length));
    }

    @Override
    protected void setEmpty() {
      cells.add("");
    }

    @Override
    protected void setComment(char[] buffer, int offset, int length) {
      throw new IllegalStateException("The dialect has no comments");
    }

    @Override
    protected RecordType getRecordType() {
      return RecordType.DATA;
    }

    @Override
    protected int getFieldCount() {
      return cells.size();
    }

    @Override
    protected Row buildRecord() {
      return new Row(line, cells, quoted);
    }
  }
}
