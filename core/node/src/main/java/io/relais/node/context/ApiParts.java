package io.relais.node.context;

import io.relais.node.configuration.ConfigurationEndpoints;
import io.relais.rest.AuditLog;
import io.relais.rest.CatchUp;
import io.relais.rest.NodeRpc;
import io.relais.rest.http.Refusals;

/// What the calls of the kernel and those of features share.
public record ApiParts(
    AuditLog audit,
    NodeRpc questions,
    CatchUp catchUp,
    Refusals refusals,
    ConfigurationEndpoints configuration) {}
