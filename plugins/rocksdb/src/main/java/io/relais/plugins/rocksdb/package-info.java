/// Keeps the store on disk, in RocksDB.
@NullMarked
package io.relais.plugins.rocksdb;

import org.jspecify.annotations.NullMarked;
