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
     * @param usageError creates the exception for invalid options
     */
    static RestoreTarget of(
            Optional<Path> path,
            Optional<String> name,
            Optional<String> memberList,
            Optional<MemberSettings> service,
            Function<String, ? extends RuntimeException> usageError) {
        Path storage = path.or(() -> service.map(MemberSettings::storage))
                .orElseThrow(() ->
                        usageError.apply("--storage.path is required, because this machine has no quorumgate service"));
        Optional<MemberSettings> owner = service.filter(each -> each.isDataDirectory(storage));
        Optional<String> errors = owner.flatMap(MemberSettings::errors);
        if (errors.isPresent() && (path.isEmpty() || memberList.isEmpty())) {
            throw usageError.apply("correct the settings of the service, or pass --storage.path, --node and --members: "
                    + errors.get());
        }
        Optional<String> members = memberList.or(() -> owner.flatMap(MemberSettings::initialMembers));
        if (members.isEmpty() && owner.filter(MemberSettings::hasJoinFlag).isPresent()) {
            throw usageError.apply(
                    "--members is required, because the service is a member of a cluster, but has no --cluster.initial-members");
        }
        String node = name.or(() -> owner.map(MemberSettings::name)
                        .filter(serviceNode -> memberList.isEmpty()
                                || tryParseMembers(memberList)
                                        .flatMap(listed -> listed.findByName(serviceNode))
                                        .isPresent()))
                .orElse(DEFAULT_NODE);
        return new RestoreTarget(
                storage, node, members.map(text -> MembersOption.parse(text, node, usageError)), service);
    }

    /**
     * Returns the command that starts the restored node. A node that is started manually next to the systemd service
     * serves the same data, so it inherits the service's security flags. Only a cluster on the network that has its
     * rules and a web configuration is meant for clients; anything else may be a rehearsal.
     */
    StartCommand startCommand(UnaryOperator<ServeCommandLine> withMembership, boolean keepsRules) {
        if (owningService().isPresent()) {
            return StartCommand.SERVICE;
        }
        ServeCommandLine flags = withMembership.apply(new ServeCommandLine(securityFlags()));
        boolean usesNetwork = members.filter(StartCommand::usesNetwork).isPresent();
        return StartCommand.of(
                flags,
                usesNetwork,
                usesNetwork && keepsRules && flags.findValue("web.config.file").isPresent());
    }

    /**
     * Creates the data directory if it belongs to the systemd service, and changes its owner from root to the service's
     * user. Restored files inherit the directory's owner, and the unit corrects ownership only in its default
     * directory.
     */
    void createServiceDirectory() throws IOException {
        if (owningService().isEmpty()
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
    List<String> requiredServiceChanges() {
        List<String> changes = new ArrayList<>();
        service.flatMap(MemberSettings::errors).ifPresent(errors -> changes.add("correct " + errors));
        owningService().ifPresent(settings -> {
            if (!settings.name().equals(node)) {
                changes.add("set --cluster.node-id=" + node);
            }
            members.map(InitialMembers::toCanonicalString)
                    .filter(memberList -> !tryParseMembers(settings.initialMembers())
                            .map(InitialMembers::toCanonicalString)
                            .equals(Optional.of(memberList)))
                    .ifPresent(memberList -> changes.add("set --cluster.initial-members=" + memberList));
            if (settings.hasJoinFlag()) {
                changes.add("remove --cluster.join");
            }
        });
        return changes;
    }

    List<String> securityFlags() {
        return service.map(MemberSettings::securityFlags).orElse(List.of());
    }

    private Optional<MemberSettings> owningService() {
        return service.filter(each -> each.isDataDirectory(storage));
    }

    private static Optional<InitialMembers> tryParseMembers(Optional<String> memberList) {
        return memberList.flatMap(text -> MemberListParser.parse(text, problem -> {}));
    }
}
