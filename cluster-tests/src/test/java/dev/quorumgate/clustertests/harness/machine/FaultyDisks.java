package dev.quorumgate.clustertests.harness.machine;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Makes the disks of running nodes hang, slow down or fail, with a preloaded library. Needs a C compiler. */
public final class FaultyDisks {

    private final Path library;

    private FaultyDisks(Path library) {
        this.library = library;
    }

    /** Compiles the fault injection library, or skips the test if there is no C compiler. */
    public static FaultyDisks create(TestRun run) throws IOException, InterruptedException {
        return new FaultyDisks(PreloadedLibrary.compile(run, "faulty-disk"));
    }

    /** Returns the command prefix that preloads the library into a node. */
    public List<String> commandPrefix(String node) {
        return List.of("env", "LD_PRELOAD=" + library, "FAULTY_DISK=" + controlSymlink(node));
    }

    /** Enables disk fault injection for the first three nodes of a cluster. */
    public TestCluster.Builder installIn(TestCluster.Builder cluster) {
        List.of("n1", "n2", "n3").forEach(name -> cluster.commandPrefix(name, commandPrefix(name)));
        return cluster;
    }

    /** Blocks every fsync of the node until {@link #heal} is called. */
    public void hang(ClusterNode node) throws IOException {
        setFault(node, Long.MAX_VALUE);
    }

    public void slowDown(ClusterNode node, Duration syncLatency) throws IOException {
        setFault(node, syncLatency.toMillis());
    }

    /** Makes every fsync of the node fail with an I/O error. */
    public void fail(ClusterNode node) throws IOException {
        setFault(node, -1);
    }

    /** Makes every fsync of the node report success without writing anything. */
    public void ignoreSyncs(ClusterNode node) throws IOException {
        setFault(node, -2);
    }

    public void heal(ClusterNode node) throws IOException {
        Files.delete(controlSymlink(node.name()));
    }

    private void setFault(ClusterNode node, long millis) throws IOException {
        Files.createSymbolicLink(controlSymlink(node.name()), Path.of(Long.toString(millis)));
    }

    private Path controlSymlink(String node) {
        return library.resolveSibling(node);
    }
}
