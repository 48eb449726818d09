package dev.quorumgate.config;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Determines the host name or IP address by which other members reach this machine. */
final class AdvertisedHost {

    private AdvertisedHost() {}

    /**
     * Returns the members whose host is this machine. An exact host name match takes precedence, because it needs no
     * DNS lookup and works behind NAT.
     */
    static List<Member> findLocalMembers(InitialMembers members, Machine machine) {
        String name = machine.hostName();
        return Stream.<Predicate<String>>of(
                        name::equalsIgnoreCase,
                        host -> machine.locateHost(host).isLocal(),
                        host -> matchesHostName(host, machine))
                .map(hostMatcher -> members.members().stream()
                        .filter(member -> hostMatcher.test(member.host()))
                        .toList())
                .filter(matches -> !matches.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /**
     * Returns this machine's host in the same form as another member's host: an IP address, a short name or a fully
     * qualified name. The members can resolve that form, and their certificates use it.
     */
    static Optional<String> deriveFromPeerHost(String peerHost, Machine machine) {
        if (isIpAddress(peerHost)) {
            return machine.findSourceAddress(peerHost);
        }
        String name = machine.hostName();
        String nameInPeerDomain =
                withoutDomain(name) + peerHost.substring(withoutDomain(peerHost).length());
        return name.isEmpty() || Member.isLoopback(withoutDomain(name))
                ? machine.findSourceAddress(peerHost)
                : Optional.of(machine.locateHost(nameInPeerDomain).isLocal() ? nameInPeerDomain : name);
    }

    /** Returns whether {@code host} is this machine's host name. Either name may omit the domain. */
    static boolean matchesHostName(String host, Machine machine) {
        String name = machine.hostName();
        return name.equalsIgnoreCase(host)
                || name.equalsIgnoreCase(withoutDomain(host))
                || withoutDomain(name).equalsIgnoreCase(host);
    }

    private static boolean isIpAddress(String host) {
        return host.contains(":") || host.matches("[0-9.]+");
    }

    private static String withoutDomain(String host) {
        return host.split("\\.", 2)[0];
    }
}
