package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.config.LocalService.MemberSettings;
import dev.quorumgate.config.MemberListParser;
import dev.quorumgate.storage.directory.ServeCommandLine;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The data directory and the member that a backup is restored for.
 *
 * @param members the members of the new cluster, or empty for a single node
 * @param service the settings of this machine's systemd service, even if it uses another data directory
 */
record RestoreTarget(Path storage, String node, Optional<InitialMembers> members, Optional<MemberSettings> service) {
    private static final String DEFAULT_NODE = "n1";

    /**
     * Resolves the target from the command's options. If the data directory belongs to the systemd service, the
     * service's settings are the defaults.
     *
     * @param usage creates the exception for invalid options
     */
    static RestoreTarget of(
            Optional<Path> path,
            Optional<String> name,
            Optional<String> list,
            Optional<MemberSettings> service,
            Function<String, ? extends RuntimeException> usage) {
        Path storage = path.or(() -> service.map(MemberSettings::storage))
                .orElseThrow(() ->
                        usage.apply("--storage.path is required, because this machine has no quorumgate service"));
        Optional<MemberSettings> owner = service.filter(each -> each.owns(storage));
        Optional<String> errors = owner.flatMap(MemberSettings::errors);
        if (errors.isPresent() && (path.isEmpty() || list.isEmpty())) {
            throw usage.apply("correct the settings of the service, or pass --storage.path, --node and --members: "
                    + errors.get());
        }
        Optional<String> members = list.or(() -> owner.flatMap(MemberSettings::initialMembers));
        if (members.isEmpty() && owner.filter(MemberSettings::joins).isPresent()) {
            throw usage.apply(
                    "--members is required, because the service is a member of a cluster, but has no --cluster.initial-members");
        }
        String node = name.or(() -> owner.map(MemberSettings::name)
                        .filter(own -> list.isEmpty()
                                || parsed(list).flatMap(all -> all.named(own)).isPresent()))
                .orElse(DEFAULT_NODE);
        return new RestoreTarget(storage, node, members.map(text -> MembersOption.parse(text, node, usage)), service);
    }

    /**
     * Returns the command that starts the restored node. A node that is started manually next to the systemd service
     * serves the same data, so it inherits the service's security flags.
     */
    String startCommand(UnaryOperator<ServeCommandLine> withMembership) {
        return owner().isPresent()
                ? "sudo systemctl start quorumgate"
                : withMembership.apply(new ServeCommandLine(securityFlags())).toString();
    }

    /**
     * Creates the data directory if it belongs to the systemd service, and changes its owner from root to the service's
     * user. Restored files inherit the directory's owner, and the unit corrects ownership only in its default
     * directory.
     */
    void createForService() throws IOException {
        if (owner().isEmpty()
                || !Files.getOwner(Files.createDirectories(storage)).getName().equals("root")) {
            return;
        }
        try {
            Files.setOwner(
                    storage,
                    storage.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("quorumgate"));
        } catch (UserPrincipalNotFoundException | FileSystemException e) {
            // The service has another user, or the command runs without sudo. "serve --check=config" reports a wrong
            // owner.
        }
    }

    /**
     * Returns the changes that the operator must make to the systemd service's settings before it can start with the
     * restored data.
     */
    List<String> serviceChanges() {
        List<String> changes = new ArrayList<>();
        service.flatMap(MemberSettings::errors).ifPresent(errors -> changes.add("correct " + errors));
        owner().ifPresent(own -> {
            if (!own.name().equals(node)) {
                changes.add("set --cluster.node-id=" + node);
            }
            members.map(InitialMembers::canonical)
                    .filter(list -> !parsed(own.initialMembers())
                            .map(InitialMembers::canonical)
                            .equals(Optional.of(list)))
                    .ifPresent(list -> changes.add("set --cluster.initial-members=" + list));
            if (own.joins()) {
                changes.add("remove --cluster.join");
            }
        });
        return changes;
    }

    List<String> securityFlags() {
        return service.map(MemberSettings::securityFlags).orElse(List.of());
    }

    private Optional<MemberSettings> owner() {
        return service.filter(each -> each.owns(storage));
    }

    private static Optional<InitialMembers> parsed(Optional<String> list) {
        return list.flatMap(text -> MemberListParser.parse(text, problem -> {}));
    }
}
