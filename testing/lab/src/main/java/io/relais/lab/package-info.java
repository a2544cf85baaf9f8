/// The fault lab. [Lab] injects one [Fault] after another into a [Cluster] while [Clients] use it.
/// Everything that the clients observe is recorded in the [History], which is the only input of the
/// [Checker].
@NullMarked
package io.relais.lab;

import org.jspecify.annotations.NullMarked;
