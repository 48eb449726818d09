package dev.quorumgate.cluster.raft.workaround;

import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.ratis.PrivateField;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CacheEvictionStopperTest {
    /** More than Ratis keeps in its cache. */
    private static final int SEGMENTS = 6;

    @Test
    void stopsWhileEvictionWaitsForTheLog(@TempDir Path directory) throws Exception {
        LocalCluster cluster = new LocalCluster(directory, 3);
        Member member = cluster.initialMembers().members().get(0);
        RaftNode node = cluster.start(member);
        try (RaftPortClient client = new RaftPortClient(member)) {
            LocalCluster.awaitResult(client.send(RaftPortClient.appendRequest(1, 1)));
            for (int term = 2; term <= SEGMENTS; term++) { // each term starts a segment
                LocalCluster.awaitResult(
                        client.send(RaftPortClient.appendRequest(term, TermIndex.valueOf(term - 1, term - 2), 1)));
            }
        }
        RaftLog log = LocalCluster.ratisDivisionOf(node).getRaftLog();
        ReentrantReadWriteLock lock = (ReentrantReadWriteLock) PrivateField.get(RaftLogBase.class, log, "lock");
        AwaitToRun eviction = (AwaitToRun) PrivateField.get(log, "cacheEviction");
        FutureTask<Boolean> shutdown = new FutureTask<>(() -> {
            cluster.close();
            return true;
        });
        Thread shutdownThread = new Thread(shutdown);
        shutdownThread.setDaemon(true);

        lock.readLock().lock();
        try {
            shutdownThread.start();
            await().until(lock::hasQueuedThreads);
            for (int index = 0; index < SEGMENTS; index++) {
                assertThat(log.get(index)).isNotNull(); // fills the cache
            }
            eviction.signal();
            // Gives the eviction thread time to wait for the lock, behind the shutdown.
            await().during(Duration.ofMillis(300)).until(() -> !shutdown.isDone());
        } finally {
            lock.readLock().unlock();
        }

        assertThat(shutdown).succeedsWithin(TIMEOUT);
    }
}
