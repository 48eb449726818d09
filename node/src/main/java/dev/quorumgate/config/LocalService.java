package dev.quorumgate.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of the node that runs as a systemd service on this machine, from which CLI commands take their defaults. */
public record LocalService(List<String> arguments, Map<String, String> environment, Machine machine) {
    /** The launcher of a package sets this to the service's flags file, and adds the service's variables to the environment. */
    static final String VARIABLE = "QUORUMGATE_SERVICE_FLAGS";

    /** Returns empty on a machine without the service. A service may have variables, but no flags file. */
    public static Optional<LocalService> of(Map<String, String> environment, Machine machine) {
        return Optional.ofNullable(environment.get(VARIABLE))
                .map(file -> new LocalService(
                        Files.notExists(Path.of(file)) ? List.of() : List.of("@" + file), environment, machine));
    }

    /** Returns the admin port. Invalid settings are ignored, because the service may still run with earlier ones. */
    public int adminPort() {
        return newReader().readAdminPort();
    }

    /** Returns the node's certificate and key, with the CAs of its admin port. */
    public Optional<NodeConfig.TlsFiles> tls() {
        return newReader().readServiceTls();
    }

    /** Reads the member settings, which may need a DNS lookup. */
    public MemberSettings readMember() {
        return newReader().readServiceMember();
    }

    private NodeConfigReader newReader() {
        return new NodeConfigReader(arguments, environment, machine);
    }

    /**
     * The member that the systemd service on this machine is configured to be.
     *
     * @param initialMembers the value of {@code --cluster.initial-members}
     * @param joins whether {@code --cluster.join} is set
     * @param securityFlags the flags that enable TLS and authentication
     * @param errors in the settings; the other components may then be wrong
     */
    public record MemberSettings(
            Path storage,
            String name,
            Optional<String> initialMembers,
            boolean joins,
            List<String> securityFlags,
            Optional<String> errors) {
        /** Whether this is the data directory of the service. It need not exist. */
        public boolean owns(Path directory) {
            try {
                return Files.isSameFile(
                        storage.normalize(), directory.toAbsolutePath().normalize());
            } catch (IOException e) {
                return false;
            }
        }
    }
}
