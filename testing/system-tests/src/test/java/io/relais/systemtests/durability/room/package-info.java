/// Fills a small store or a small disk through every way in, and checks that nothing acknowledged
/// is lost. Start with `FullStoreTest`.
@NullMarked
package io.relais.systemtests.durability.room;

import org.jspecify.annotations.NullMarked;
