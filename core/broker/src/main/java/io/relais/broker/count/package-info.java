/// Counts what a node does and keeps a sample of the messages that it dropped. The message path
/// writes here without a lock; metrics, `$SYS` and operators read.
@NullMarked
package io.relais.broker.count;

import org.jspecify.annotations.NullMarked;
