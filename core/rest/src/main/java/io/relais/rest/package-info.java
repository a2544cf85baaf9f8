/// How a request becomes a call: routes, roles, errors, pages, OpenAPI, and calls to other nodes.
@NullMarked
package io.relais.rest;

import org.jspecify.annotations.NullMarked;
