/// JMH benchmarks of individual steps of the message path. `testing/benchmarks/micro` runs them.
@NullMarked
package io.relais.benchmarks.micro;

import org.jspecify.annotations.NullMarked;
