package dev.quorumgate.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of the node that runs as a systemd service on this machine, from which CLI commands take their defaults.
 */
public record LocalService(List<String> arguments, Map<String, String> environment, Machine machine) {
    /**
     * The environment variable that names the service's flags file. The package launcher sets it, and also exports the
     * service's own variables.
     */
    static final String FLAGS_FILE_VARIABLE = "QUORUMGATE_SERVICE_FLAGS";

    /**
     * Returns the local systemd service's settings, or empty if this machine has no service. The flags file may be
     * missing, because a service can be configured through environment variables alone.
     */
    public static Optional<LocalService> of(Map<String, String> environment, Machine machine) {
        return Optional.ofNullable(environment.get(FLAGS_FILE_VARIABLE))
                .map(file -> new LocalService(
                        Files.notExists(Path.of(file)) ? List.of() : List.of("@" + file), environment, machine));
    }

    /**
     * Returns the service's admin port. Invalid settings are ignored, because the service may still be running with its
     * previous configuration.
     */
    public int adminPort() {
        return newReader().readAdminPort();
    }

    /** Returns the node's certificate and key, with the CAs of its admin port. */
    public Optional<NodeConfig.TlsFiles> tlsFiles() {
        return newReader().readServiceTls();
    }

    /** Reads the member settings, which may need a DNS lookup. */
    public MemberSettings readMemberSettings() {
        return newReader().readServiceMember();
    }

    private NodeConfigReader newReader() {
        return new NodeConfigReader(arguments, environment, machine);
    }

    /**
     * The cluster member settings of the local systemd service.
     *
     * @param initialMembers the value of {@code --cluster.initial-members}
     * @param hasJoinFlag true if {@code --cluster.join} is set
     * @param securityFlags the flags that enable TLS and authentication
     * @param errors the configuration errors, if any; the other components may then be wrong
     */
    public record MemberSettings(
            Path storage,
            String name,
            Optional<String> initialMembers,
            boolean hasJoinFlag,
            List<String> securityFlags,
            Optional<String> errors) {
        /** Returns whether {@code directory} is the service's data directory. The directory need not exist. */
        public boolean isDataDirectory(Path directory) {
            try {
                return Files.isSameFile(
                        storage.normalize(), directory.toAbsolutePath().normalize());
            } catch (IOException e) {
                return false;
            }
        }
    }
}
