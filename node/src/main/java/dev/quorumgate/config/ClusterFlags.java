package dev.quorumgate.config;

import com.google.common.base.Splitter;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.text.ShellQuoting;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.tls.AllowedNames;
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

    private static final String DEFAULT_NODE_ID = Flag.CLUSTER_NODE_ID.defaultValue();
    private static final String ALL_INTERFACES = "";

    private final FlagValues values;
    private final ValidationErrors<Flag> errors;
    private final Machine machine;
    private final ListenAddress listen;
    private final ListenAddress adminListen;
    private final List<ListenAddress> joinAddresses;
    private final boolean hasMemberList;
    private final Optional<InitialMembers> members;

    ClusterFlags(FlagValues values, ValidationErrors<Flag> errors, Machine machine) {
        this.values = values;
        this.errors = errors;
        this.machine = machine;
        this.listen = parseFixedPortAddress(Flag.CLUSTER_LISTEN_ADDRESS);
        this.adminListen = parseFixedPortAddress(Flag.ADMIN_LISTEN_ADDRESS);
        String joinList = values.get(Flag.CLUSTER_JOIN);
        this.joinAddresses = Arrays.stream(joinList.split(",", -1))
                .filter(text -> !joinList.isEmpty())
                .map(text -> values.parseAddress(Flag.CLUSTER_JOIN, withDefaultPort(text.strip(), Member.ADMIN_PORT)))
                .toList();
        String memberList = values.get(Flag.CLUSTER_INITIAL_MEMBERS);
        this.hasMemberList = !memberList.isEmpty();
        this.members = hasMemberList
                ? MemberListParser.parse(memberList, message -> errors.add(Flag.CLUSTER_INITIAL_MEMBERS, message))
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
            Optional<NodeConfig.TlsFiles> adminTls,
            boolean isInsecure) {
        Optional<Member> listedSelf = members.flatMap(this::findSelf);
        listedSelf.ifPresent(self -> {
            checkAdvertisedAddress(Flag.CLUSTER_ADVERTISE_ADDRESS, Member.RAFT_PORT, self, self.raftAddress());
            checkAdvertisedAddress(Flag.ADMIN_ADVERTISE_ADDRESS, Member.ADMIN_PORT, self, self.adminAddress());
        });
        Member self = listedSelf.orElseGet(() -> buildUnlistedSelf(storage));
        if (autoJoins && !hasMemberList) {
            errors.add(Flag.CLUSTER_AUTO_JOIN, "needs " + Flag.CLUSTER_INITIAL_MEMBERS);
        }
        List<String> joinTargets = members.filter(
                        memberList -> autoJoins && joinAddresses.isEmpty() && isJoinRequired(memberList, storage))
                .map(memberList ->
                        memberList.members().stream().map(Member::adminAddress).toList())
                .orElseGet(() ->
                        joinAddresses.stream().map(ListenAddress::toString).toList());
        NodeConfig.Cluster cluster = new NodeConfig.Cluster(
                self,
                // A returning member also joins. The member list then only provides this node's address.
                members.filter(memberList -> joinTargets.isEmpty()).orElseGet(() -> new InitialMembers(List.of(self))),
                !hasMemberList && joinAddresses.isEmpty(),
                joinTargets,
                autoJoins,
                deriveListenAddress(Flag.CLUSTER_LISTEN_ADDRESS, self, self.raftPort(), listedSelf.isPresent())
                        .orElse(listen),
                deriveListenAddress(Flag.ADMIN_LISTEN_ADDRESS, self, self.adminPort(), listedSelf.isPresent())
                        .orElse(adminListen),
                tls,
                adminTls,
                new AllowedNames(Splitter.on(',')
                        .trimResults()
                        .omitEmptyStrings()
                        .splitToList(values.get(Flag.CLUSTER_TLS_ALLOWED_NAMES))));
        if (tls.isEmpty() && !cluster.allowedNames().names().isEmpty()) {
            errors.add(Flag.CLUSTER_TLS_ALLOWED_NAMES, "needs certificates; set " + Flag.CLUSTER_TLS_DIR);
        }
        // After another error, the addresses may be placeholders.
        if (tls.isEmpty() && !isInsecure && errors.isEmpty()) {
            requireLoopback(cluster);
        }
        return cluster;
    }

    /** Rejects ports without certificates that other machines can reach. */
    private void requireLoopback(NodeConfig.Cluster cluster) {
        List<String> open = Stream.of(cluster.listenAddress(), cluster.adminListenAddress())
                .filter(address -> address.isWildcard() || !resolvesToLoopback(address.host()))
                .map(ListenAddress::toString)
                .toList();
        if (open.isEmpty()) {
            return;
        }
        String hosts = Stream.concat(
                        cluster.initialMembers().members().stream().map(Member::host),
                        joinAddresses.stream().map(ListenAddress::host))
                .filter(host -> !host.isEmpty())
                .distinct()
                .map(ShellQuoting::quote)
                .collect(Collectors.joining(" "));
        errors.add(
                Flag.CLUSTER_TLS_DIR,
                "required, because anyone who can reach " + String.join(" or ", open)
                        + " could read and wipe all groups. To upgrade or join a cluster that has no certificates, set "
                        + Flag.CLUSTER_INSECURE + " or " + Flag.CLUSTER_INSECURE.environmentVariable()
                        + "=true. Otherwise run 'quorumgate tls init' and 'quorumgate tls node " + hosts
                        + "', and give each node its directory");
    }

    /** Returns the admin port without reading the data directory. */
    int adminListenPort() {
        if (values.isSet(Flag.ADMIN_LISTEN_ADDRESS)) {
            return adminListen.port();
        }
        return members.flatMap(this::findSelf).map(Member::adminPort).orElseGet(() -> resolveAdminPort(""));
    }

    /**
     * Returns whether the data directory belongs to a joining node, or to a cluster that was bootstrapped with a
     * different member list.
     */
    private static boolean isJoinRequired(InitialMembers memberList, Path storage) {
        return DataDirectory.peekIdentity(storage)
                .filter(identity -> identity.isJoining()
                        || (identity.hasParticipated()
                                && !identity.initialMembers().equals(memberList.toCanonicalString())))
                .isPresent();
    }

    /** Returns warnings about cluster settings that are valid but probably unintended. */
    List<String> collectWarnings(NodeConfig.Cluster cluster) {
        List<String> warnings = new ArrayList<>();
        if (values.isSet(Flag.CLUSTER_NODE_ID) && cluster.isStandalone()) {
            warnings.add(Flag.CLUSTER_NODE_ID + " is set without " + Flag.CLUSTER_INITIAL_MEMBERS + " or "
                    + Flag.CLUSTER_JOIN
                    + ": unless its data directory belongs to a cluster,"
                    + " this node runs standalone and shares nothing with other nodes");
        }
        buildLoopbackWarning(Flag.CLUSTER_LISTEN_ADDRESS, cluster.listenAddress(), cluster.self())
                .ifPresent(warnings::add);
        buildLoopbackWarning(Flag.ADMIN_LISTEN_ADDRESS, cluster.adminListenAddress(), cluster.self())
                .ifPresent(warnings::add);
        return warnings;
    }

    private Optional<String> buildLoopbackWarning(Flag flag, ListenAddress address, Member self) {
        if (Member.isLoopback(self.host())
                || address.isWildcard()
                || !resolvesToLoopback(address.host())
                || hasOnlyLoopbackPeers(self)) {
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
    private Optional<Member> findSelf(InitialMembers memberList) {
        String names = memberList.members().stream().map(Member::name).collect(Collectors.joining(", "));
        if (values.isSet(Flag.CLUSTER_NODE_ID)) {
            String name = values.get(Flag.CLUSTER_NODE_ID);
            if (memberList.findByName(name).isEmpty()) {
                errors.add(
                        Flag.CLUSTER_NODE_ID,
                        "'" + name + "' is not in --cluster.initial-members; expected one of " + names);
            }
            return memberList.findByName(name);
        }
        List<Member> candidates = findSelfCandidates(memberList);
        if (candidates.size() > 1) {
            errors.add(
                    Flag.CLUSTER_NODE_ID,
                    "required, because several members are on this machine; expected one of " + names);
        } else if (candidates.isEmpty() && joinAddresses.isEmpty()) {
            errors.add(
                    Flag.CLUSTER_NODE_ID,
                    "required, because --cluster.initial-members has neither the name of this machine, '"
                            + machine.hostName() + "', nor one of its addresses; expected one of " + names
                            + ". An additional node needs --cluster.join instead");
        }
        return candidates.stream().findFirst();
    }

    private List<Member> findSelfCandidates(InitialMembers memberList) {
        // The default node ID applies wherever that member could listen, unless another member has this machine's host
        // name.
        boolean canListenAsDefault = values.isSet(Flag.CLUSTER_LISTEN_ADDRESS)
                && memberList.membersExcept(DEFAULT_NODE_ID).stream()
                        .noneMatch(other -> AdvertisedHost.matchesHostName(other.host(), machine));
        Optional<Member> defaultMember = memberList
                .findByName(DEFAULT_NODE_ID)
                .filter(member ->
                        canListenAsDefault || machine.locateHost(member.host()).isLocal());
        if (defaultMember.isPresent()) {
            return List.of(defaultMember.get());
        }
        String advertised = withDefaultPort(values.get(Flag.CLUSTER_ADVERTISE_ADDRESS), Member.RAFT_PORT);
        List<Member> addressMatches = memberList.members().stream()
                .filter(member -> member.raftAddress().equals(advertised))
                .toList();
        List<Member> candidates =
                addressMatches.isEmpty() ? AdvertisedHost.findLocalMembers(memberList, machine) : addressMatches;
        // The flags may be validated on a machine that is not a member.
        return candidates.isEmpty() && joinAddresses.isEmpty()
                ? memberList.findByName(DEFAULT_NODE_ID).stream().toList()
                : candidates;
    }

    private void checkAdvertisedAddress(Flag flag, int defaultPort, Member self, String listedAddress) {
        String advertised = values.get(flag);
        if (!advertised.isEmpty() && !withDefaultPort(advertised, defaultPort).equals(listedAddress)) {
            errors.add(
                    flag,
                    "'" + advertised + "' differs from the --cluster.initial-members entry for '" + self.name() + "': '"
                            + listedAddress + "'");
        }
    }

    /**
     * Builds this node's member entry when no member list provides its address. The node then bootstraps a single-node
     * cluster or joins an existing cluster.
     */
    private Member buildUnlistedSelf(Path storage) {
        Optional<StoredMember> stored = StoredMember.readFrom(storage);
        ListenAddress raftAddress = resolveRaftAddress(stored.flatMap(StoredMember::host));
        if (raftAddress.isWildcard() && !joinAddresses.isEmpty()) {
            errors.add(
                    Flag.CLUSTER_ADVERTISE_ADDRESS,
                    "required with --cluster.join: the other members must know where to reach this node");
        }
        // A node that listens on all interfaces and advertises no address is still reachable over loopback.
        String host = raftAddress.host().isEmpty() ? "127.0.0.1" : raftAddress.host();
        int adminPort = resolveAdminPort(host);
        if (adminPort == raftAddress.port()) {
            if (adminPort != 0) {
                errors.add(
                        Flag.ADMIN_LISTEN_ADDRESS,
                        "needs a port of its own; " + raftAddress.port() + " is used by --cluster.listen-address");
            }
            adminPort ^= 1; // InitialMembers rejects equal ports, and validation must continue
        }
        return new Member(resolveNodeName(host, stored.map(StoredMember::name)), host, raftAddress.port(), adminPort);
    }

    /**
     * Resolves this node's advertised Raft address. The stored host takes precedence over a derived host, which can
     * change, for example during a DNS outage, and would disconnect the member from its cluster.
     */
    private ListenAddress resolveRaftAddress(Optional<String> storedHost) {
        if (values.isSet(Flag.CLUSTER_ADVERTISE_ADDRESS)) {
            return parseAdvertisedAddress(Flag.CLUSTER_ADVERTISE_ADDRESS, listen.port());
        }
        return findRemoteJoinHost()
                .filter(peerHost -> !hasListenHost())
                .map(peerHost -> storedHost
                        .or(() -> AdvertisedHost.deriveFromPeerHost(peerHost, machine))
                        .orElse(""))
                .map(host -> new ListenAddress(host, listen.port()))
                .orElse(listen);
    }

    private int resolveAdminPort(String host) {
        int listenPort = adminListen.port();
        if (!values.isSet(Flag.ADMIN_ADVERTISE_ADDRESS)) {
            return listenPort;
        }
        ListenAddress advertised = parseAdvertisedAddress(Flag.ADMIN_ADVERTISE_ADDRESS, listenPort);
        if (!advertised.host().equals(host)) {
            errors.add(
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
    private String resolveNodeName(String host, Optional<String> storedName) {
        boolean hasFullAddress = hasListenHost()
                || ListenAddress.parse(values.get(Flag.CLUSTER_ADVERTISE_ADDRESS))
                        .isPresent();
        String name = values.isSet(Flag.CLUSTER_NODE_ID) || findRemoteJoinHost().isEmpty() || hasFullAddress
                ? values.get(Flag.CLUSTER_NODE_ID)
                : storedName.orElseGet(() -> Member.defaultNameFor(host));
        if (!MemberListParser.NODE_NAME.matcher(name).matches()) {
            errors.add(
                    Flag.CLUSTER_NODE_ID,
                    "expected up to 63 letters, digits, '.', '_' and '-', starting with a letter or digit, got '" + name
                            + "'");
            return DEFAULT_NODE_ID;
        }
        return name;
    }

    /**
     * Derives a listen address from this node's advertised host, so that other members can connect. Returns empty if
     * {@code flag} is set or the node expects no peers.
     */
    private Optional<ListenAddress> deriveListenAddress(Flag flag, Member self, int port, boolean isListed) {
        String host = self.host();
        if (values.isSet(flag) || !(isListed || expectsPeers(host))) {
            return Optional.empty();
        }
        boolean needsAllInterfaces = switch (machine.locateHost(host)) {
            // Startup fails for an unresolvable name, and can be retried once DNS recovers.
            case INTERFACE, UNKNOWN -> false;
            case LOOPBACK -> !Member.isLoopback(host) && !hasOnlyLoopbackPeers(self);
            // Either the node is behind NAT, or --cluster.node-id is wrong and startup must fail.
            case ELSEWHERE ->
                values.isSet(Flag.CLUSTER_ADVERTISE_ADDRESS) || AdvertisedHost.matchesHostName(host, machine);
        };
        return Optional.of(new ListenAddress(needsAllInterfaces ? ALL_INTERFACES : host, port));
    }

    /**
     * Returns whether other members are expected to connect to this node at {@code host}. A single node with an
     * unresolvable host needs no peers, so it stays on loopback and gets a warning.
     */
    private boolean expectsPeers(String host) {
        if (Member.isLoopback(host) || (hasListenHost() && Member.isLoopback(listen.host()))) {
            return false;
        }
        return !joinAddresses.isEmpty()
                || (values.isSet(Flag.CLUSTER_ADVERTISE_ADDRESS)
                        && machine.locateHost(host) != Machine.Location.UNKNOWN);
    }

    /**
     * Returns whether the flags name at least one other member, and all other members resolve to loopback addresses.
     */
    private boolean hasOnlyLoopbackPeers(Member self) {
        List<String> hosts = Stream.concat(
                        members.stream()
                                .flatMap(memberList -> memberList.membersExcept(self.name()).stream())
                                .map(Member::host),
                        joinAddresses.stream()
                                .filter(address -> !address.toString().equals(self.adminAddress()))
                                .map(ListenAddress::host))
                .toList();
        return !hosts.isEmpty() && hosts.stream().allMatch(this::resolvesToLoopback);
    }

    private boolean resolvesToLoopback(String host) {
        return machine.locateHost(host) == Machine.Location.LOOPBACK;
    }

    /** Returns the first host in {@code --cluster.join} that is not a loopback address. */
    private Optional<String> findRemoteJoinHost() {
        return joinAddresses.stream()
                .map(ListenAddress::host)
                .filter(host -> !host.isEmpty() && !Member.isLoopback(host))
                .findFirst();
    }

    private boolean hasListenHost() {
        return values.isSet(Flag.CLUSTER_LISTEN_ADDRESS) && !listen.isWildcard();
    }

    private ListenAddress parseAdvertisedAddress(Flag flag, int defaultPort) {
        return parseFixedPortAddress(flag, withDefaultPort(values.get(flag), defaultPort));
    }

    private ListenAddress parseFixedPortAddress(Flag flag) {
        return parseFixedPortAddress(flag, values.get(flag));
    }

    /**
     * Parses an address and rejects port 0. The address is stored in the cluster configuration, so its port cannot be
     * ephemeral.
     */
    private ListenAddress parseFixedPortAddress(Flag flag, String text) {
        ListenAddress address = values.parseAddress(flag, text);
        if (address.port() == 0) {
            errors.add(flag, "expected a port from 1 to 65535, got 0");
        }
        return address;
    }

    private static String withDefaultPort(String text, int port) {
        return MemberListParser.HOST.matcher(text).matches() ? text + ":" + port : text;
    }
}
