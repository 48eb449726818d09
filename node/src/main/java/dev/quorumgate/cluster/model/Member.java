package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;

/**
 * A cluster node and its addresses. Addresses are {@code host:port}, with brackets around an IPv6 address.
 *
 * @param raftAddress the address of the node's Raft server
 * @param adminAddress the address of the node's peer and admin services
 */
public record Member(NodeId id, String raftAddress, String adminAddress) {
    public static final int RAFT_PORT = 9191;
    public static final int ADMIN_PORT = 9192;

    /** Creates an initial member of a cluster. An IPv6 {@code host} must have no brackets. */
    public Member(String name, String host, int raftPort, int adminPort) {
        this(new NodeId(name, Optional.empty()), formatAddress(host, raftPort), formatAddress(host, adminPort));
    }

    /**
     * Converts a protobuf member address.
     *
     * @throws IllegalArgumentException if the node ID is invalid
     */
    public static Member fromProto(MemberAddress message) {
        return new Member(NodeId.of(message.getPeerId()), message.getRaftAddress(), message.getAdminAddress());
    }

    /** Returns the default name of a member that is specified only by its host. */
    public static String defaultNameFor(String host) {
        return host.replace(':', '-');
    }

    /**
     * Returns whether the host is {@code localhost} or a loopback IP address. A machine's host name does not count,
     * even if it resolves to loopback on that machine.
     */
    public static boolean isLoopback(String host) {
        return host.matches("(?i)localhost|127\\.[0-9.]+|[0:]*:0*1");
    }

    public MemberAddress toProto() {
        return MemberAddress.newBuilder()
                .setName(name())
                .setPeerId(id.toString())
                .setRaftAddress(raftAddress)
                .setAdminAddress(adminAddress)
                .build();
    }

    private static String formatAddress(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    public String name() {
        return id.name();
    }

    /** Returns the host of the Raft address, without IPv6 brackets. */
    public String host() {
        return raftAddress.substring(0, raftAddress.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
    }

    public int raftPort() {
        return parsePort(raftAddress);
    }

    public int adminPort() {
        return parsePort(adminAddress);
    }

    private static int parsePort(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Returns whether the member's name and ports are the defaults, so that the host alone identifies it. */
    public boolean hasDefaultNameAndPorts() {
        return name().equals(host()) && raftPort() == RAFT_PORT && adminPort() == ADMIN_PORT;
    }

    /** Returns this member in its shortest command-line form. */
    public String toShortString() {
        return hasDefaultNameAndPorts() ? host() : toString();
    }

    /**
     * Returns {@code NAME=HOST:RAFTPORT:ADMINPORT}, the syntax of {@code --cluster.initial-members} and
     * {@code member add}.
     */
    @Override
    public String toString() {
        return name() + "=" + raftAddress + ":" + adminAddress.substring(adminAddress.lastIndexOf(':') + 1);
    }
}
