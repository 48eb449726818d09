package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.Member;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Simulates a hung disk: a member accepts log entries, but writes none until this is closed. */
public final class HungLog implements AutoCloseable {
    private static final String HOOK = "SegmentedRaftLogWorker.runWorker";

    private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    /**
     * Restarts a member with a blocked log writer. The restart is needed because Ratis calls its test hook only when
     * the writer starts.
     */
    public HungLog(LocalCluster cluster, Member member) throws Exception {
        cluster.stop(member);
        CodeInjectionForTesting.put(HOOK, (server, remote, arguments) -> reached.complete(true) && released.join());
        try {
            cluster.start(member);
            LocalCluster.awaitResult(reached);
        } finally {
            CodeInjectionForTesting.remove(HOOK);
        }
    }

    @Override
    public void close() {
        released.complete(true);
    }
}
