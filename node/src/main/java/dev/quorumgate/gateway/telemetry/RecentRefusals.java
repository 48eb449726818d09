package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.jobs.StandingRejections;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Supplies the pushes that any member has rejected, without waiting, because a scrape must not depend on a slow member.
 * Those of other members are as of the previous call. Thread-safe.
 */
public final class RecentRefusals {
    private final String nodeName;
    private final RefusalLog local;
    private final Supplier<CompletableFuture<ClusterView>> pollMembers;
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private volatile List<RefusedPush> ofOthers = List.of();

    public RecentRefusals(String nodeName, RefusalLog local, Supplier<CompletableFuture<ClusterView>> pollMembers) {
        this.nodeName = nodeName;
        this.local = local;
        this.pollMembers = pollMembers;
    }

    /** Returns the rejections of the groups that a client may scrape, and starts to fetch newer ones. */
    StandingRejections read(StateView view, Permissions permissions) {
        if (isPolling.compareAndSet(false, true)) {
            Futures.whenDone(pollMembers.get(), (members, failure) -> {
                if (members != null) {
                    ofOthers = members.refusedPushes().stream()
                            .filter(push -> !push.node().equals(nodeName))
                            .toList();
                }
                isPolling.set(false);
            });
        }
        Redactor redactor = new Redactor(permissions);
        return new StandingRejections(
                Stream.concat(local.entries().stream(), ofOthers.stream())
                        .flatMap(push -> redactor.redact(push).stream())
                        .sorted(Comparator.comparing(RefusedPush::time).reversed())
                        .toList(),
                view);
    }
}
