/// Runs Terraform and reads its plans.
///
/// This package is internal.
@NullMarked
package io.relais.manager.terraform;

import org.jspecify.annotations.NullMarked;
