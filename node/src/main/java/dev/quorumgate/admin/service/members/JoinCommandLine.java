package dev.quorumgate.admin.service.members;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.ServeCommandLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the command line that starts a joining node with the same settings as the local node. Without the same flags,
 * the new node would lack basic auth, or have different limits and paths. Uppercase words are placeholders for the
 * operator to replace.
 *
 * @param flags the local node's flags, except node-specific flags
 */
record JoinCommandLine(Member self, List<String> flags) {
    private static final String LISTEN_FLAG = "--web.listen-address=";
    private static final String EXTERNAL_URL_FLAG = "--web.external-url=";

    /** Matches a flag whose value is an address or a URL. */
    private static final Pattern ADDRESS_FLAG =
            Pattern.compile("(?<before>[^=]+=(\\w+://)?)(?<host>\\[[^]]*]|[^:/]*)(?<port>:\\d+)?(?<after>.*)");

    /**
     * Returns the command line that starts the given node.
     *
     * @param joinFlag the complete {@code --cluster.join} flag
     */
    String build(Member node, String joinFlag) {
        List<String> arguments = new ArrayList<>(List.of("--cluster.node-id=" + node.name(), joinFlag));
        arguments.addAll(buildAddressFlags(node));
        if (isOnSameHost(node) && flags.stream().noneMatch(flag -> flag.startsWith(LISTEN_FLAG))) {
            arguments.add(LISTEN_FLAG + ":HTTP_PORT");
        }
        flags.stream().map(flag -> adaptWebAddressFlag(flag, node)).distinct().forEach(arguments::add);
        arguments.add("--storage.path=EMPTY_FOLDER");
        return new ServeCommandLine(arguments).toString();
    }

    /**
     * Returns the node's Raft and admin address flags. Only a loopback node gets listen addresses, because a host name
     * may resolve to loopback on its own machine.
     */
    private static List<String> buildAddressFlags(Member node) {
        String advertised = "--cluster.advertise-address=" + node.raftAddress();
        if (Member.isLoopback(node.host())) {
            return List.of(
                    "--cluster.listen-address=" + node.raftAddress(),
                    advertised,
                    "--admin.listen-address=" + node.adminAddress());
        }
        return node.adminPort() == Member.ADMIN_PORT
                ? List.of(advertised)
                : List.of(advertised, "--admin.advertise-address=" + node.adminAddress());
    }

    /**
     * Rewrites a flag that contains the local node's HTTP address for the new node. A load balancer's URL is kept,
     * because all nodes share it.
     */
    private String adaptWebAddressFlag(String flag, Member node) {
        Matcher address = ADDRESS_FLAG.matcher(flag);
        if (!(flag.startsWith(LISTEN_FLAG) || flag.startsWith(EXTERNAL_URL_FLAG)) || !address.matches()) {
            return flag;
        }
        String host = address.group("host");
        boolean isSelfHost = host.equals(hostOf(self));
        if (flag.startsWith(EXTERNAL_URL_FLAG) && !isSelfHost) {
            return flag;
        }
        boolean isWildcardOrLoopback = host.matches("|0\\.0\\.0\\.0|\\[::1?]|localhost|127\\..*");
        String newHost = "ITS_HOST";
        if (isSelfHost) {
            newHost = hostOf(node);
        } else if (isWildcardOrLoopback || isOnSameHost(node)) {
            newHost = host;
        }
        String port = isOnSameHost(node) ? ":HTTP_PORT" : Objects.requireNonNullElse(address.group("port"), "");
        return address.group("before") + newHost + port + address.group("after");
    }

    private boolean isOnSameHost(Member node) {
        return hostOf(node).equals(hostOf(self));
    }

    /** Returns the host of the member's Raft address, in brackets if it is an IPv6 address. */
    private static String hostOf(Member member) {
        return member.raftAddress().substring(0, member.raftAddress().lastIndexOf(':'));
    }
}
