package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;

/**
 * A node of a cluster and its addresses. Addresses are {@code host:port}, with brackets around an IPv6 address.
 *
 * @param raftAddress where the node listens for Raft
 * @param adminAddress where the node listens for the peer and admin services
 */
public record Member(NodeId id, String raftAddress, String adminAddress) {
    public static final int RAFT_PORT = 9191;
    public static final int ADMIN_PORT = 9192;

    /** A member that a cluster is created with. {@code host} has no brackets. */
    public Member(String name, String host, int raftPort, int adminPort) {
        this(new NodeId(name, Optional.empty()), address(host, raftPort), address(host, adminPort));
    }

    /**
     * Reads a message.
     *
     * @throws IllegalArgumentException if its id is invalid
     */
    public static Member of(MemberAddress message) {
        return new Member(NodeId.of(message.getPeerId()), message.getRaftAddress(), message.getAdminAddress());
    }

    /** The name of a member for which only the host is given. */
    public static String nameOf(String host) {
        return host.replace(':', '-');
    }

    /** Whether a host means "this machine" on every machine. The name of a machine does not, even if it resolves to loopback there. */
    public static boolean isLoopback(String host) {
        return host.matches("(?i)localhost|127\\.[0-9.]+|[0:]*:0*1");
    }

    public MemberAddress toMessage() {
        return MemberAddress.newBuilder()
                .setName(name())
                .setPeerId(id.toString())
                .setRaftAddress(raftAddress)
                .setAdminAddress(adminAddress)
                .build();
    }

    private static String address(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    public String name() {
        return id.name();
    }

    /** The host of the Raft address, without brackets. */
    public String host() {
        return raftAddress.substring(0, raftAddress.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
    }

    public int raftPort() {
        return port(raftAddress);
    }

    public int adminPort() {
        return port(adminAddress);
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Whether the host alone describes this member, because its name and ports are the defaults. */
    public boolean hasDefaults() {
        return name().equals(host()) && raftPort() == RAFT_PORT && adminPort() == ADMIN_PORT;
    }

    /** This member as an operator would type it. */
    public String brief() {
        return hasDefaults() ? host() : toString();
    }

    /** {@code NAME=HOST:RAFTPORT:ADMINPORT}, as in {@code --cluster.initial-members} and {@code member add}. */
    @Override
    public String toString() {
        return name() + "=" + raftAddress + ":" + adminAddress.substring(adminAddress.lastIndexOf(':') + 1);
    }
}
