package io.relais.storage.tools;

import io.relais.storage.Effects;
import io.relais.storage.State;
import io.relais.storage.table.HeapTables;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

/// Like [StoreImport], but imports into tables on the heap. This class is in this package so that
/// it can access [StoreWriter].
///
/// Owner: one thread.
public final class HeapImport {
  private final HeapTables tables = new HeapTables();
  private final StoreWriter writer = new StoreWriter(tables);

  public void put(StoredItem item) throws InvalidItemException {
    writer.put(item);
  }

  /// Checks the store, and opens it as a node would.
  ///
  /// @return the items in the store
  public List<StoredItem> finish() throws InvalidItemException {
    writer.finish();
    StoreCheck.Report report = StoreCheck.check(tables);
    if (!report.isSound()) {
      throw new InvalidItemException("the items are inconsistent: " + report.damages().getFirst());
    }
    List<StoredItem> items = new ArrayList<>();
    StoreReader.read(tables, items::add);
    var _ = State.open(tables, noEffects(), _ -> {});
    return items;
  }

  private static Effects noEffects() {
    return (Effects)
        Proxy.newProxyInstance(
            Effects.class.getClassLoader(), new Class<?>[] {Effects.class}, (_, _, _) -> null);
  }
}
