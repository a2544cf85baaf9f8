/// Metrics, and the status of the cluster's nodes.
@NullMarked
package io.relais.admin.monitor;

import org.jspecify.annotations.NullMarked;
