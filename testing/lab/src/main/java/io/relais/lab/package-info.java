/// The fault lab. [Lab] breaks a [Cluster] with one [Fault] after another, while [Clients] use it.
/// Everything that they see goes into the [History]. The [Checker] reads nothing but that.
@NullMarked
package io.relais.lab;

import org.jspecify.annotations.NullMarked;
