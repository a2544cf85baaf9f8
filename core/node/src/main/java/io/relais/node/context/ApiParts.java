package io.relais.node.context;

import io.relais.node.configuration.ConfigurationEndpoints;
import io.relais.rest.AuditLog;
import io.relais.rest.CatchUp;
import io.relais.rest.NodeRpc;
import io.relais.rest.http.Refusals;

/// The objects shared by the REST endpoints of the core and of optional features.
public record ApiParts(
    AuditLog audit,
    NodeRpc questions,
    CatchUp catchUp,
    Refusals refusals,
    ConfigurationEndpoints configuration) {}
