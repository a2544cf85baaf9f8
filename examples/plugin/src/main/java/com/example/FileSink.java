package com.example;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;

import io.relais.spi.Batch;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Sink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Appends a line for each number to a file. */
public record FileSink(
    // Cannot be set through the API, because API users could then write to any file.
    @Key(value = "The file.", example = "/var/lib/relais/points.txt", setBy = SetBy.FILE) Path path,
    @Key(value = "What stands between the columns.", defaultValue = ";") String separator)
    implements Sink.Settings {

  @Override
  public String address() {
    return path.toString();
  }

  @Override
  public Sink open() {
    return (batch, rejections) -> append(batch);
  }

  private void append(Batch batch) throws IOException {
    List<String> lines =
        batch.points().stream()
            .flatMap(point -> point.fields().stream())
            .filter(field -> field.text() == null)
            .map(field -> batch.measurement() + separator + field.number())
            .toList();
    Files.write(path, lines, CREATE, APPEND, SYNC);
  }
}
