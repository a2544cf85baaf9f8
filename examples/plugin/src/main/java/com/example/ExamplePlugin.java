package com.example;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

public class ExamplePlugin implements Plugin {
  @Override
  public String name() {
    return "example";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(
        new Extension("file", "Text file", FileSink.class),
        new Extension("numbers-only", "Refuses payloads that are not numbers", NumbersOnly.class));
  }
}
