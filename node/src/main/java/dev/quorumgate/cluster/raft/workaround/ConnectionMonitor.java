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
 * Replaces Ratis's connections to members that were unreachable. While packets are lost, TCP waits longer and longer before
 * it retries, and keeps waiting after the network has recovered. Ratis neither detects that nor reconnects. So a member
 * would stay away for as long again as the failure had lasted, and two members might not elect a leader for minutes.
 *
 * <p>While Ratis does not hear from a member, this class opens and closes its own connection to the member's port about once
 * a second. When that works again after a failure, Ratis gets new connections. It also gets them if the member was always
 * reachable but stays silent, because its name may have moved to another address.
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

    /** A member that is silent or was unreachable. */
    private static final class Suspect {
        boolean isBeingChecked;
        boolean wasOutOfReach;
        long nextCheckNanos;
        /** The beginning of its silence, or the time of its new connections. */
        long sinceNanos;
        /** How long a reachable member may be silent before it gets new connections. */
        Duration timeout = FIRST_TIMEOUT;

        Suspect(long now) {
            nextCheckNanos = now;
            sinceNanos = now;
        }
    }

    /**
     * @param others the other members, each with whether Ratis should hear from it and does not
     * @param connects whether a connection to the port of a member is possible now; completes on any thread
     * @param renew gives Ratis new connections to a member
     * @param thread the thread that owns the state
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

    /** The time until the next {@link #check}: short only while a member is silent or unreachable. */
    public long periodMillis() {
        return suspects.isEmpty() ? PAUSE.toMillis() : PAUSE.toMillis() / 4;
    }

    /** Called on that thread. */
    public void check() {
        Map<Member, Boolean> now = others.get();
        now.forEach(this::check);
        Set<NodeId> members = now.keySet().stream().map(Member::id).collect(Collectors.toSet());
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
                        suspect.timeout.multipliedBy(2); // it may have been shut down, and each attempt would wait
            }
            suspect.wasOutOfReach = false;
            suspect.sinceNanos = now;
            renew.accept(id);
        }
    }
}
