package io.relais.server.config;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import java.nio.file.Path;

/// The certificate that a node shows to the other nodes of its cluster. The files are read again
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
                "PEM file with the authority of the cluster. Use an authority for this cluster alone:"
                    + " whoever has a certificate of it can read and change everything.",
            mustExist = true,
            setBy = SetBy.FILE)
        Path ca) {}
