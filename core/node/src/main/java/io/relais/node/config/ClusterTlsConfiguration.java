package io.relais.node.config;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import java.nio.file.Path;

/// The certificate that a node presents to the other nodes of its cluster. The files are reloaded
/// when they change.
public record ClusterTlsConfiguration(
    @Key(
            value =
                "PEM file with this node's certificate, followed by the intermediate certificates.",
            mustExist = true,
            setBy = SetBy.FILE)
        Path certificate,
    @Key(
            value = "PEM file with the private key of the certificate, without a password.",
            mustExist = true,
            setBy = SetBy.FILE)
        Path key,
    @Key(
            value =
                "PEM file with the cluster's CA certificate. Use a dedicated CA for this cluster,"
                    + " because anyone with a certificate from that CA can read and change everything.",
            mustExist = true,
            setBy = SetBy.FILE)
        Path ca) {}
