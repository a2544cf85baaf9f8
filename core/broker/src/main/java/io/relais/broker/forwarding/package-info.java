/// Forwards messages between the nodes of a cluster, and tracks which node has subscribers for
/// which filter. Start with `RemoteNodes`.
///
/// This package is internal. It may use `routing` and `loop`.
@NullMarked
package io.relais.broker.forwarding;

import org.jspecify.annotations.NullMarked;
