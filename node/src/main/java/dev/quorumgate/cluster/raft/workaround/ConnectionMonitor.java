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

    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);

    private final Supplier<Map<Member, Boolean>> others;
    private final Function<Member, CompletableFuture<Boolean>> connects;
    private final Consumer<NodeId> renew;
    private final LongSupplier nanoTime;
    private final Executor thread;
    private final Map<NodeId, Suspect> suspects = new HashMap<>();

    /** The probe state of a member that is unresponsive or was unreachable. */
    private static final class Suspect {
        boolean isBeingChecked;
        boolean wasOutOfReach;
        long nextCheckNanos;
        /** The time at which the member became unresponsive or was last reconnected. */
        long sinceNanos;
        /** How long a reachable member may stay unresponsive before its connections are replaced. */
        Duration timeout = FIRST_TIMEOUT;

        Suspect(long now) {
            nextCheckNanos = now;
            sinceNanos = now;
        }
    }

    /**
     * Creates the monitor.
     *
     * @param others maps each other member to true if Ratis has lost contact with the member
     * @param connects tests whether a member's port accepts connections; may complete on any thread
     * @param renew replaces the Ratis connections to a member
     * @param thread the single-threaded executor that owns the monitor's state
     */
    public ConnectionMonitor(
            Supplier<Map<Member, Boolean>> others,
            Function<Member, CompletableFuture<Boolean>> connects,
            Consumer<NodeId> renew,
            LongSupplier nanoTime,
            Executor thread) {
        this.others = others;
        this.connects = connects;
        this.renew = renew;
        this.nanoTime = nanoTime;
        this.thread = thread;
    }

    /**
     * Returns the delay until the next {@link #check()}, which is short only while a member is unresponsive or
     * unreachable.
     */
    public long periodMillis() {
        return suspects.isEmpty() ? PAUSE.toMillis() : PAUSE.toMillis() / 4;
    }

    /** Probes the unresponsive members whose next probe is due. Must run on the monitor's executor. */
    public void check() {
        Map<Member, Boolean> contactLost = others.get();
contactLost.forEach(this::check);
Set<NodeId> members = contactLost.keySet().stream().map(Member::id).collect(Collectors.toSet());
        suspects.keySet().retainAll(members);
    }

    private void check(Member member, boolean isSilent) {
        long now = nanoTime.getAsLong();
        Suspect suspect = suspects.get(member.id());
        if (suspect == null && isSilent) {
            suspect = new Suspect(now);
            suspects.put(member.id(), suspect);
        }
        if (suspect == null || suspect.isBeingChecked) {
            return;
        }
        if (!isSilent && !suspect.wasOutOfReach) {
            suspects.remove(member.id());
        } else if (now - suspect.nextCheckNanos >= 0) {
            probe(member, suspect);
        }
    }

    private void probe(Member member, Suspect suspect) {
        suspect.isBeingChecked = true;
        Futures.whenDone(
                connects.apply(member),
                (works, failure) -> thread.execute(() -> checked(member.id(), suspect, Boolean.TRUE.equals(works))));
    }

    private void checked(NodeId id, Suspect suspect, boolean works) {
        long now = nanoTime.getAsLong();
        suspect.isBeingChecked = false;
        if (!works) {
            suspect.wasOutOfReach = true;
            return;
        }
        suspect.nextCheckNanos = now + PAUSE.toNanos();
        boolean isTooSilent = now - suspect.sinceNanos >= suspect.timeout.toNanos();
        if (suspect.wasOutOfReach || isTooSilent) {
            logger.info(
                    suspect.wasOutOfReach
                            ? "{} can be reached again; reconnecting"
                            : "{} can be reached, but does not respond; reconnecting",
                    id.name());
            if (!suspect.wasOutOfReach && suspect.timeout.compareTo(TIMEOUT_MAX) < 0) {
                suspect.timeout =
                        suspect.timeout.multipliedBy(2); // the member may be shut down, and each attempt would wait
            }
            suspect.wasOutOfReach = false;
            suspect.sinceNanos = now;
            renew.accept(id);
        }
    }
}
