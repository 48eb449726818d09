package dev.quorumgate.admin.service.members;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.ServeCommandLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The command that starts a new node like this one. Without the same flags, the new node would have no password, or other limits and paths.
 * Words in capitals are for the operator to replace.
 *
 * @param flags the flags of this node that are not specific to it
 */
record JoinCommandLine(Member self, List<String> flags) {
    private static final String LISTEN = "--web.listen-address=";
    private static final String URL = "--web.external-url=";

    /** A flag with an address or a URL. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?<before>[^=]+=(\\w+://)?)(?<host>\\[[^]]*]|[^:/]*)(?<port>:\\d+)?(?<after>.*)");

    /** @param join the flag that names the members */
    String of(Member node, String join) {
        List<String> line = new ArrayList<>(List.of("--cluster.node-id=" + node.name(), join));
        line.addAll(addresses(node));
        if (sharesMachine(node) && flags.stream().noneMatch(flag -> flag.startsWith(LISTEN))) {
            line.add(LISTEN + ":HTTP_PORT");
        }
        flags.stream().map(flag -> adapted(flag, node)).distinct().forEach(line::add);
        line.add("--storage.path=EMPTY_FOLDER");
        return new ServeCommandLine(line).toString();
    }

    /** A node on another machine chooses where it listens, because its host name may resolve to loopback there. */
    private static List<String> addresses(Member node) {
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

    /** Replaces the HTTP addresses of this node. The URL of a load balancer is the same for all nodes. */
    private String adapted(String flag, Member node) {
        Matcher address = ADDRESS.matcher(flag);
        if (!(flag.startsWith(LISTEN) || flag.startsWith(URL)) || !address.matches()) {
            return flag;
        }
        String host = address.group("host");
        boolean isOwnHost = host.equals(hostOf(self));
        if (flag.startsWith(URL) && !isOwnHost) {
            return flag;
        }
        boolean isOnEachMachine = host.matches("|0\\.0\\.0\\.0|\\[::1?]|localhost|127\\..*");
        String newHost = isOwnHost ? hostOf(node) : isOnEachMachine || sharesMachine(node) ? host : "ITS_HOST";
        String port = sharesMachine(node) ? ":HTTP_PORT" : Objects.requireNonNullElse(address.group("port"), "");
        return address.group("before") + newHost + port + address.group("after");
    }

    private boolean sharesMachine(Member node) {
        return hostOf(node).equals(hostOf(self));
    }

    /** With brackets, if it is an IPv6 address. */
    private static String hostOf(Member member) {
        return member.raftAddress().substring(0, member.raftAddress().lastIndexOf(':'));
    }
}
