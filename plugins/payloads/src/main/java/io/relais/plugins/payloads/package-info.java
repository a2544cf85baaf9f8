/// CBOR, MessagePack, Protobuf, JSONata and JSON Schema for data rules.
@NullMarked
package io.relais.plugins.payloads;

import org.jspecify.annotations.NullMarked;
