/// Counts what a node does and keeps a sample of the messages that it dropped. The message path
/// writes this data without a lock. Metrics, `$SYS` and operators read it.
@NullMarked
package io.relais.broker.count;

import org.jspecify.annotations.NullMarked;
