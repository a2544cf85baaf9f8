/// Rebuilds the manager's folder for a group, from the hosts (`Adoption`) or from a file
/// (`GroupExport`).
///
/// This package is internal.
@NullMarked
package io.relais.manager.adoption;

import org.jspecify.annotations.NullMarked;
