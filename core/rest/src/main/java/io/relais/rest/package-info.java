/// The REST framework: routes, roles, errors, pagination, OpenAPI, and forwarding requests to other
/// nodes.
@NullMarked
package io.relais.rest;

import org.jspecify.annotations.NullMarked;
