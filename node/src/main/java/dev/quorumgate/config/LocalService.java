package dev.quorumgate.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a command reaches the node that runs as a service on its machine.
 *
 * @param tls the node's own certificate, with the authorities of its admin port
 */
public record LocalService(int adminPort, Optional<NodeConfig.TlsFiles> tls) {
    /** The launcher of a package sets this to the service's flags file, and adds the service's variables to the environment. */
    static final String VARIABLE = "QUORUMGATE_SERVICE_FLAGS";

    /** Returns nothing on a machine without the service. Mistakes in its settings are ignored, because it may run with earlier ones. */
    public static Optional<LocalService> of(Map<String, String> environment, Machine machine) {
        return Optional.ofNullable(environment.get(VARIABLE))
                .map(file -> NodeConfigReader.readService(List.of("@" + file), environment, machine));
    }
}
