package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the Ratis connections to members that were unreachable. During packet loss, TCP backs off its
 * retransmissions, and keeps waiting after the network recovers. Ratis neither detects this nor reconnects, so an
 * outage could last twice as long, and two members might not elect a leader for minutes.
 *
 * <p>While a member is unresponsive, the monitor probes its port with a short-lived connection about once a second.
 * When a probe succeeds after a failure, the monitor makes Ratis reconnect. It also reconnects to a member that is
 * reachable but stays unresponsive, because the host name may now resolve to another address.
 */
public final class ConnectionMonitor {
    private static final Logger logger = LoggerFactory.getLogger(ConnectionMonitor.class);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);

    private final Supplier<Map<Member, Boolean>> contactLostByPeer;
    private final Function<Member, CompletableFuture<Boolean>> canConnect;
    private final Consumer<NodeId> reconnect;
    private final LongSupplier nanoTime;
    private final Executor executor;
    private final Map<NodeId, ProbeState> probeStates = new HashMap<>();

    /** The probe state of a member that is unresponsive or was unreachable. */
    private static final class ProbeState {
        boolean isProbing;
        boolean wasUnreachable;
        long nextProbeNanos;
        /** The time at which the member became unresponsive or was last reconnected. */
        long sinceNanos;
        /** How long a reachable member may stay unresponsive before its connections are replaced. */
        Duration timeout = FIRST_TIMEOUT;

        ProbeState(long now) {
            nextProbeNanos = now;
            sinceNanos = now;
        }
    }

    /**
     * Creates the monitor.
     *
     * @param contactLostByPeer maps each other member to true if Ratis has lost contact with the member
     * @param canConnect tests whether a member's port accepts connections; may complete on any thread
     * @param reconnect replaces the Ratis connections to a member
     * @param executor the single-threaded executor that owns the monitor's state
     */
    public ConnectionMonitor(
            Supplier<Map<Member, Boolean>> contactLostByPeer,
            Function<Member, CompletableFuture<Boolean>> canConnect,
            Consumer<NodeId> reconnect,
            LongSupplier nanoTime,
            Executor executor) {
        this.contactLostByPeer = contactLostByPeer;
        this.canConnect = canConnect;
        this.reconnect = reconnect;
        this.nanoTime = nanoTime;
        this.executor = executor;
    }

    /**
     * Returns the delay until the next {@link #check()}, which is short only while a member is unresponsive or
     * unreachable.
     */
    public long periodMillis() {
        return probeStates.isEmpty() ? PROBE_INTERVAL.toMillis() : PROBE_INTERVAL.toMillis() / 4;
    }

    /** Probes the unresponsive members whose next probe is due. Must run on the monitor's executor. */
    public void check() {
        Map<Member, Boolean> contactLost = contactLostByPeer.get();
        contactLost.forEach(this::checkMember);
        Set<NodeId> members = contactLost.keySet().stream().map(Member::id).collect(Collectors.toSet());
        probeStates.keySet().retainAll(members);
    }

    private void checkMember(Member member, boolean isUnresponsive) {
        long now = nanoTime.getAsLong();
        ProbeState state = probeStates.get(member.id());
        if (state == null && isUnresponsive) {
            state = new ProbeState(now);
            probeStates.put(member.id(), state);
        }
        if (state == null || state.isProbing) {
            return;
        }
        if (!isUnresponsive && !state.wasUnreachable) {
            probeStates.remove(member.id());
        } else if (now - state.nextProbeNanos >= 0) {
            probe(member, state);
        }
    }

    private void probe(Member member, ProbeState state) {
        state.isProbing = true;
        Futures.whenDone(
                canConnect.apply(member),
                (isReachable, failure) ->
                        executor.execute(() -> onProbeResult(member.id(), state, Boolean.TRUE.equals(isReachable))));
    }

    private void onProbeResult(NodeId id, ProbeState state, boolean isReachable) {
        long now = nanoTime.getAsLong();
        state.isProbing = false;
        if (!isReachable) {
            state.wasUnreachable = true;
            return;
        }
        state.nextProbeNanos = now + PROBE_INTERVAL.toNanos();
        boolean hasTimedOut = now - state.sinceNanos >= state.timeout.toNanos();
        if (state.wasUnreachable || hasTimedOut) {
            logger.info(
                    state.wasUnreachable
                            ? "{} can be reached again; reconnecting"
                            : "{} can be reached, but does not respond; reconnecting",
                    id.name());
            if (!state.wasUnreachable && state.timeout.compareTo(TIMEOUT_MAX) < 0) {
                state.timeout =
                        state.timeout.multipliedBy(2); // the member may be shut down, and each attempt would wait
            }
            state.wasUnreachable = false;
            state.sinceNanos = now;
            reconnect.accept(id);
        }
    }
}
