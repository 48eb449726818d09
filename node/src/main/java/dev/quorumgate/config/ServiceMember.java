package dev.quorumgate.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The member that the systemd service on this machine is configured to be.
 *
 * @param initialMembers the value of {@code --cluster.initial-members}
 * @param joins whether {@code --cluster.join} is set
 * @param securityFlags the flags that enable TLS and authentication
 * @param errors in the settings; the other components may then be wrong
 */
public record ServiceMember(
        Path storage,
        String name,
        Optional<String> initialMembers,
        boolean joins,
        List<String> securityFlags,
        Optional<String> errors) {
    /** Returns nothing on a machine without the service. A service may have variables, but no flags file. */
    public static Optional<ServiceMember> of(Map<String, String> environment, Machine machine) {
        return Optional.ofNullable(environment.get(LocalService.VARIABLE))
                .map(file -> NodeConfigReader.readServiceMember(
                        Files.notExists(Path.of(file)) ? List.of() : List.of("@" + file), environment, machine));
    }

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
