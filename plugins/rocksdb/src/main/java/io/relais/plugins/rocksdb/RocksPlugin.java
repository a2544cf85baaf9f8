package io.relais.plugins.rocksdb;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Keeps the store on disk, in RocksDB.
public final class RocksPlugin implements Plugin {
  @Override
  public String name() {
    return "rocksdb";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(new Extension("rocksdb", "Store on disk", RocksEngine.class));
  }
}
