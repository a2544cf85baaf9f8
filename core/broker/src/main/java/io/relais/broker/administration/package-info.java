/// Runs operators' requests on the event loops and on the store. The operations themselves, such as
/// `Clients` and `Messages`, are stable public API and therefore in `io.relais.broker`.
///
/// This package is internal. It may use `connection`, `session` and `loop`.
@NullMarked
package io.relais.broker.administration;

import org.jspecify.annotations.NullMarked;
