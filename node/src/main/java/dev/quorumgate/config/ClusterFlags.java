package dev.quorumgate.config;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.storage.directory.DataDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads who this node is, where the other members find it, and where it listens. The machine supplies what the flags leave out, so that all
 * machines can use the same flags.
 */
final class ClusterFlags {

    private static final String FIRST_NAME = Flag.CLUSTER_NODE_ID.defaultValue();
    private static final String ALL_INTERFACES = "";

    private final FlagValues values;
    private final ValidationErrors<Flag> problems;
    private final Machine machine;
    private final ListenAddress listen;
    private final ListenAddress adminListen;
    private final List<ListenAddress> join;
    private final boolean isListGiven;
    private final Optional<InitialMembers> members;

    ClusterFlags(FlagValues values, ValidationErrors<Flag> problems, Machine machine) {
        this.values = values;
        this.problems = problems;
        this.machine = machine;
        this.listen = fixedAddress(Flag.CLUSTER_LISTEN_ADDRESS);
        this.adminListen = fixedAddress(Flag.ADMIN_LISTEN_ADDRESS);
        String joinList = values.get(Flag.CLUSTER_JOIN);
        this.join = Arrays.stream(joinList.split(",", -1))
                .filter(text -> !joinList.isEmpty())
                .map(text -> values.address(Flag.CLUSTER_JOIN, withPort(text.strip(), Member.ADMIN_PORT)))
                .toList();
        String memberList = values.get(Flag.CLUSTER_INITIAL_MEMBERS);
        this.isListGiven = !memberList.isEmpty();
        this.members = isListGiven
                ? MemberListParser.parse(memberList, problem -> problems.add(Flag.CLUSTER_INITIAL_MEMBERS, problem))
                : Optional.empty();
    }

    /** @param storage the data directory, which may have the name of this node */
    NodeConfig.Cluster read(
            Path storage,
            boolean autoJoins,
            Optional<NodeConfig.TlsFiles> tls,
            Optional<NodeConfig.TlsFiles> adminTls) {
        Optional<Member> listed = members.flatMap(this::selfIn);
        listed.ifPresent(self -> {
            requireListed(Flag.CLUSTER_ADVERTISE_ADDRESS, Member.RAFT_PORT, self, self.raftAddress());
            requireListed(Flag.ADMIN_ADVERTISE_ADDRESS, Member.ADMIN_PORT, self, self.adminAddress());
        });
        Member self = listed.orElseGet(() -> unlisted(storage));
        if (autoJoins && !isListGiven) {
            problems.add(Flag.CLUSTER_AUTO_JOIN, "needs " + Flag.CLUSTER_INITIAL_MEMBERS);
        }
        List<String> joined = members.filter(all -> autoJoins && join.isEmpty() && hasOutgrown(all, storage))
                .map(all -> all.all().stream().map(Member::adminAddress).toList())
                .orElseGet(() -> join.stream().map(ListenAddress::toString).toList());
        return new NodeConfig.Cluster(
                self,
                // a returning member joins as well; then the list only provides the address of this node
                members.filter(all -> joined.isEmpty()).orElseGet(() -> new InitialMembers(List.of(self))),
                !isListGiven && join.isEmpty(),
                joined,
                autoJoins,
                derivedListenAddress(Flag.CLUSTER_LISTEN_ADDRESS, self, self.raftPort(), listed.isPresent())
                        .orElse(listen),
                derivedListenAddress(Flag.ADMIN_LISTEN_ADDRESS, self, self.adminPort(), listed.isPresent())
                        .orElse(adminListen),
                tls,
                adminTls);
    }

    /** Returns the admin port without reading the data directory. */
    int adminListenPort() {
        if (values.isGiven(Flag.ADMIN_LISTEN_ADDRESS)) {
            return adminListen.port();
        }
        return members.flatMap(this::selfIn).map(Member::adminPort).orElseGet(() -> adminPort(""));
    }

    /** Whether the data directory belongs to a cluster that did not begin with this list and this node. */
    private static boolean hasOutgrown(InitialMembers list, Path storage) {
        return DataDirectory.identityIn(storage)
                .filter(own -> own.isJoining()
                        || (own.founded() && !own.initialMembers().equals(list.canonical())))
                .isPresent();
    }

    /** Settings that are valid, but probably not meant. */
    List<String> warnings(NodeConfig.Cluster cluster) {
        List<String> warnings = new ArrayList<>();
        if (values.isGiven(Flag.CLUSTER_NODE_ID) && cluster.isAlone()) {
            warnings.add(Flag.CLUSTER_NODE_ID + " is set without " + Flag.CLUSTER_INITIAL_MEMBERS + " or "
                    + Flag.CLUSTER_JOIN
                    + ": unless its data directory belongs to a cluster,"
                    + " this node runs standalone and shares nothing with other nodes");
        }
        unreachable(Flag.CLUSTER_LISTEN_ADDRESS, cluster.listenAddress(), cluster.self())
                .ifPresent(warnings::add);
        unreachable(Flag.ADMIN_LISTEN_ADDRESS, cluster.adminListenAddress(), cluster.self())
                .ifPresent(warnings::add);
        return warnings;
    }

    private Optional<String> unreachable(Flag flag, ListenAddress address, Member self) {
        if (Member.isLoopback(self.host())
                || address.isAnywhere()
                || !leadsToLoopback(address.host())
                || sharesMachineWithAll(self)) {
            return Optional.empty();
        }
        return Optional.of(flag + " is " + address
                + ", a loopback address on this machine, so other machines cannot reach this node at " + self.host()
                + "; set " + flag + "=:" + address.port());
    }

    /** This node in the list. It is empty after a mistake, and for a further node that has the flags of the first ones. */
    private Optional<Member> selfIn(InitialMembers all) {
        String names = all.all().stream().map(Member::name).collect(Collectors.joining(", "));
        if (values.isGiven(Flag.CLUSTER_NODE_ID)) {
            String name = values.get(Flag.CLUSTER_NODE_ID);
            if (all.named(name).isEmpty()) {
                problems.add(
                        Flag.CLUSTER_NODE_ID,
                        "'" + name + "' is not in --cluster.initial-members; expected one of " + names);
            }
            return all.named(name);
        }
        List<Member> here = candidatesIn(all);
        if (here.size() > 1) {
            problems.add(
                    Flag.CLUSTER_NODE_ID,
                    "required, because several members are on this machine; expected one of " + names);
        } else if (here.isEmpty() && join.isEmpty()) {
            problems.add(
                    Flag.CLUSTER_NODE_ID,
                    "required, because --cluster.initial-members has neither the name of this machine, '"
                            + machine.hostName() + "', nor one of its addresses; expected one of " + names
                            + ". An additional node needs --cluster.join instead");
        }
        return here.stream().findFirst();
    }

    private List<Member> candidatesIn(InitialMembers all) {
        // The default name holds wherever that member could listen, unless another one has the name of this machine.
        boolean listensAnyway = values.isGiven(Flag.CLUSTER_LISTEN_ADDRESS)
                && all.except(FIRST_NAME).stream().noneMatch(other -> AdvertisedHost.isNamed(other.host(), machine));
        Optional<Member> first = all.named(FIRST_NAME)
                .filter(member -> listensAnyway || machine.locate(member.host()).isHere());
        if (first.isPresent()) {
            return List.of(first.get());
        }
        String advertised = withPort(values.get(Flag.CLUSTER_ADVERTISE_ADDRESS), Member.RAFT_PORT);
        List<Member> there = all.all().stream()
                .filter(member -> member.raftAddress().equals(advertised))
                .toList();
        List<Member> found = there.isEmpty() ? AdvertisedHost.among(all, machine) : there;
        // The flags may be checked on a machine that is not a member.
        return found.isEmpty() && join.isEmpty()
                ? all.named(FIRST_NAME).stream().toList()
                : found;
    }

    private void requireListed(Flag flag, int usualPort, Member self, String listed) {
        String advertised = values.get(flag);
        if (!advertised.isEmpty() && !withPort(advertised, usualPort).equals(listed)) {
            problems.add(
                    flag,
                    "'" + advertised + "' differs from the --cluster.initial-members entry for '" + self.name() + "': '"
                            + listed + "'");
        }
    }

    /** This node, if no list has its address: it starts a cluster of its own, or joins one. */
    private Member unlisted(Path storage) {
        Optional<StoredMember> stored = StoredMember.in(storage);
        ListenAddress reached = raftAddress(stored.flatMap(StoredMember::host));
        if (reached.isAnywhere() && !join.isEmpty()) {
            problems.add(
                    Flag.CLUSTER_ADVERTISE_ADDRESS,
                    "required with --cluster.join: the other members must know where to reach this node");
        }
        // a node that listens on all interfaces, without an address for others, is reachable from this machine
        String host = reached.host().isEmpty() ? "127.0.0.1" : reached.host();
        int adminPort = adminPort(host);
        if (adminPort == reached.port()) {
            if (adminPort != 0) {
                problems.add(
                        Flag.ADMIN_LISTEN_ADDRESS,
                        "needs a port of its own; " + reached.port() + " is used by --cluster.listen-address");
            }
            adminPort ^=
                    1; // so that the following checks can continue: a member with the same port for both is refused
        }
        return new Member(name(host, stored.map(StoredMember::name)), host, reached.port(), adminPort);
    }

    /** A member keeps its host. One that is derived again can differ, as while the DNS is down, and would take it out of its cluster. */
    private ListenAddress raftAddress(Optional<String> storedHost) {
        if (values.isGiven(Flag.CLUSTER_ADVERTISE_ADDRESS)) {
            return advertised(Flag.CLUSTER_ADVERTISE_ADDRESS, listen.port());
        }
        return remoteMember()
                .filter(any -> !hasListenHost())
                .map(other -> storedHost
                        .or(() -> AdvertisedHost.writtenLike(other, machine))
                        .orElse(""))
                .map(host -> new ListenAddress(host, listen.port()))
                .orElse(listen);
    }

    private int adminPort(String host) {
        int listenPort = adminListen.port();
        if (!values.isGiven(Flag.ADMIN_ADVERTISE_ADDRESS)) {
            return listenPort;
        }
        ListenAddress advertised = advertised(Flag.ADMIN_ADVERTISE_ADDRESS, listenPort);
        if (!advertised.host().equals(host)) {
            problems.add(
                    Flag.ADMIN_ADVERTISE_ADDRESS,
                    "expected the host of --cluster.advertise-address, '" + host + "', got '" + advertised + "'");
        }
        return advertised.port();
    }

    /**
     * A node that joins is named after its host. With HOST:PORT in its flags it keeps the default name, because the first node of a
     * cluster has such flags, and must return under that name when its disk is lost.
     */
    private String name(String host, Optional<String> storedName) {
        boolean hasFullAddress = hasListenHost()
                || ListenAddress.parse(values.get(Flag.CLUSTER_ADVERTISE_ADDRESS))
                        .isPresent();
        String name = values.isGiven(Flag.CLUSTER_NODE_ID) || remoteMember().isEmpty() || hasFullAddress
                ? values.get(Flag.CLUSTER_NODE_ID)
                : storedName.orElseGet(() -> Member.nameOf(host));
        if (!MemberListParser.NODE_NAME.matcher(name).matches()) {
            problems.add(
                    Flag.CLUSTER_NODE_ID,
                    "expected up to 63 letters, digits, '.', '_' and '-', starting with a letter or digit, got '" + name
                            + "'");
            return FIRST_NAME;
        }
        return name;
    }

    /** Unless the flag says otherwise, a node listens where the other members look for it. */
    private Optional<ListenAddress> derivedListenAddress(Flag flag, Member self, int port, boolean isListed) {
        String host = self.host();
        if (values.isGiven(flag) || !(isListed || expectsOthers(host))) {
            return Optional.empty();
        }
        boolean needsAllInterfaces = switch (machine.locate(host)) {
            // With an unknown name the start fails, and can be repeated when the DNS is back.
            case INTERFACE, UNKNOWN -> false;
            case LOOPBACK -> !Member.isLoopback(host) && !sharesMachineWithAll(self);
            // This is NAT, or else a wrong --cluster.node-id, with which the start must fail.
            case ELSEWHERE -> values.isGiven(Flag.CLUSTER_ADVERTISE_ADDRESS) || AdvertisedHost.isNamed(host, machine);
        };
        return Optional.of(new ListenAddress(needsAllInterfaces ? ALL_INTERFACES : host, port));
    }

    /** A single node with a wrong name stays on loopback and gets a warning, because it needs no other member. */
    private boolean expectsOthers(String host) {
        if (Member.isLoopback(host) || (hasListenHost() && Member.isLoopback(listen.host()))) {
            return false;
        }
        return !join.isEmpty()
                || (values.isGiven(Flag.CLUSTER_ADVERTISE_ADDRESS) && machine.locate(host) != Machine.Location.UNKNOWN);
    }

    /** Whether the flags name other members, and all of them are reached over loopback. */
    private boolean sharesMachineWithAll(Member self) {
        List<String> hosts = Stream.concat(
                        members.stream()
                                .flatMap(all -> all.except(self.name()).stream())
                                .map(Member::host),
                        join.stream()
                                .filter(address -> !address.toString().equals(self.adminAddress()))
                                .map(ListenAddress::host))
                .toList();
        return !hosts.isEmpty() && hosts.stream().allMatch(this::leadsToLoopback);
    }

    private boolean leadsToLoopback(String host) {
        return machine.locate(host) == Machine.Location.LOOPBACK;
    }

    /** The first host of {@code --cluster.join} that is not a loopback address. */
    private Optional<String> remoteMember() {
        return join.stream()
                .map(ListenAddress::host)
                .filter(host -> !host.isEmpty() && !Member.isLoopback(host))
                .findFirst();
    }

    private boolean hasListenHost() {
        return values.isGiven(Flag.CLUSTER_LISTEN_ADDRESS) && !listen.isAnywhere();
    }

    private ListenAddress advertised(Flag flag, int usualPort) {
        return fixedAddress(flag, withPort(values.get(flag), usualPort));
    }

    private ListenAddress fixedAddress(Flag flag) {
        return fixedAddress(flag, values.get(flag));
    }

    /** An address that is stored in the configuration of the cluster, so the system cannot choose the port at each start. */
    private ListenAddress fixedAddress(Flag flag, String text) {
        ListenAddress address = values.address(flag, text);
        if (address.port() == 0) {
            problems.add(flag, "expected a port from 1 to 65535, got 0");
        }
        return address;
    }

    private static String withPort(String text, int port) {
        return MemberListParser.HOST.matcher(text).matches() ? text + ":" + port : text;
    }
}
