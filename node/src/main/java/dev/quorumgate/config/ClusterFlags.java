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
 * Resolves this node's name, advertised addresses and listen addresses from the cluster flags. Omitted values are
 * derived from the local machine, so that all machines can use the same flags.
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

    /**
     * Builds the cluster configuration, recording any validation errors.
     *
     * @param storage the data directory, which may already store this node's name
     */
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
                // A returning member also joins. The member list then only provides this node's address.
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

    /**
     * Returns whether the data directory belongs to a joining node, or to a cluster that was bootstrapped with a
     * different member list.
     */
    private static boolean hasOutgrown(InitialMembers list, Path storage) {
        return DataDirectory.identityIn(storage)
                .filter(own -> own.isJoining()
                        || (own.founded() && !own.initialMembers().equals(list.canonical())))
                .isPresent();
    }

    /** Returns warnings about cluster settings that are valid but probably unintended. */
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

    /**
     * Finds this node in the initial member list. Returns empty if no entry matches, which is an error unless the node
     * is joining and reuses the initial members' flags.
     */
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
        // The default node ID applies wherever that member could listen, unless another member has this machine's host
        // name.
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
        // The flags may be validated on a machine that is not a member.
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

    /**
     * Builds this node's member entry when no member list provides its address. The node then bootstraps a single-node
     * cluster or joins an existing cluster.
     */
    private Member unlisted(Path storage) {
        Optional<StoredMember> stored = StoredMember.in(storage);
        ListenAddress reached = raftAddress(stored.flatMap(StoredMember::host));
        if (reached.isAnywhere() && !join.isEmpty()) {
            problems.add(
                    Flag.CLUSTER_ADVERTISE_ADDRESS,
                    "required with --cluster.join: the other members must know where to reach this node");
        }
        // A node that listens on all interfaces and advertises no address is still reachable over loopback.
        String host = reached.host().isEmpty() ? "127.0.0.1" : reached.host();
        int adminPort = adminPort(host);
        if (adminPort == reached.port()) {
            if (adminPort != 0) {
                problems.add(
                        Flag.ADMIN_LISTEN_ADDRESS,
                        "needs a port of its own; " + reached.port() + " is used by --cluster.listen-address");
            }
            adminPort ^=
                    1; // InitialMembers rejects equal ports, and validation must continue
        }
        return new Member(name(host, stored.map(StoredMember::name)), host, reached.port(), adminPort);
    }

    /**
     * Resolves this node's advertised Raft address. The stored host takes precedence over a derived host, which can
     * change, for example during a DNS outage, and would disconnect the member from its cluster.
     */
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
     * Resolves and validates this node's name. By default, a joining node is named after its host. If a flag sets its
     * address as HOST:PORT, the node keeps the default name instead, because a cluster's first node is configured that
     * way and must rejoin under that name after losing its disk.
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

    /**
     * Derives a listen address from this node's advertised host, so that other members can connect. Returns empty if
     * {@code flag} is set or the node expects no peers.
     */
    private Optional<ListenAddress> derivedListenAddress(Flag flag, Member self, int port, boolean isListed) {
        String host = self.host();
        if (values.isGiven(flag) || !(isListed || expectsOthers(host))) {
            return Optional.empty();
        }
        boolean needsAllInterfaces = switch (machine.locate(host)) {
            // Startup fails for an unresolvable name, and can be retried once DNS recovers.
            case INTERFACE, UNKNOWN -> false;
            case LOOPBACK -> !Member.isLoopback(host) && !sharesMachineWithAll(self);
            // Either the node is behind NAT, or --cluster.node-id is wrong and startup must fail.
            case ELSEWHERE -> values.isGiven(Flag.CLUSTER_ADVERTISE_ADDRESS) || AdvertisedHost.isNamed(host, machine);
        };
        return Optional.of(new ListenAddress(needsAllInterfaces ? ALL_INTERFACES : host, port));
    }

    /**
     * Returns whether other members are expected to connect to this node at {@code host}. A single node with an
     * unresolvable host needs no peers, so it stays on loopback and gets a warning.
     */
    private boolean expectsOthers(String host) {
        if (Member.isLoopback(host) || (hasListenHost() && Member.isLoopback(listen.host()))) {
            return false;
        }
        return !join.isEmpty()
                || (values.isGiven(Flag.CLUSTER_ADVERTISE_ADDRESS) && machine.locate(host) != Machine.Location.UNKNOWN);
    }

    /**
     * Returns whether the flags name at least one other member, and all other members resolve to loopback addresses.
     */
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

    /** Returns the first host in {@code --cluster.join} that is not a loopback address. */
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

    /**
     * Parses an address and rejects port 0. The address is stored in the cluster configuration, so its port cannot be
     * ephemeral.
     */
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
