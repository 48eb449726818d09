package dev.quorumgate.clustertests.harness.machine;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** A small in-memory file system, for tests that fill a node's disk. */
public final class SmallDisk {
    private static final String FILLER = "filler";
    private static final byte[] BLOCK = new byte[64 << 10];
    private static final long RETRY_NANOS = 1_000_000;

    private final Path directory;
    private volatile boolean isKeptFull;
    private CompletableFuture<Void> writer = CompletableFuture.completedFuture(null);

    private SmallDisk(Path directory) {
        this.directory = directory;
    }

    /**
     * Mounts a disk at a node's data directory until the test ends, or skips the test if mounting is not permitted. The
     * node must not be running yet.
     */
    public static SmallDisk mountFor(TestRun run, ClusterNode node, int megabytes)
            throws IOException, InterruptedException {
        return mountAt(run, node, node.storage(), megabytes);
    }

    /** Mounts a disk at any directory that the node uses, until the test ends. */
    public static SmallDisk mountAt(TestRun run, ClusterNode node, Path mountPoint, int megabytes)
            throws IOException, InterruptedException {
        return mount(run, node, mountPoint, "tmpfs", "size=" + megabytes + "m");
    }

    /** Mounts a file system that rejects direct I/O. It has no size limit, and reports no free space. */
    public static void mountWithoutDirectIo(TestRun run, ClusterNode node, Path mountPoint)
            throws IOException, InterruptedException {
        mount(run, node, mountPoint, "ramfs", "defaults");
    }

    private static SmallDisk mount(TestRun run, ClusterNode node, Path mountPoint, String type, String options)
            throws IOException, InterruptedException {
        String directory = mountPoint.toString();
        Shell.Result mounted = Shell.run(List.of("mount", "-t", type, "-o", options, "quorumgate-test", directory));
        assumeTrue(
                mounted.succeeded(),
                "skipped: no file system can be mounted here, that needs root: "
                        + mounted.output().strip());
        SmallDisk disk = new SmallDisk(mountPoint);
        run.addCleanup(() -> {
            disk.stopWriting();
            node.process().killIfRunning();
            Shell.runChecked(List.of("umount", directory));
        });
        return disk;
    }

    /** Mounts one disk for the data directories of several nodes, as if the nodes shared a machine. */
    public static SmallDisk mountShared(TestRun run, List<ClusterNode> nodes, int megabytes)
            throws IOException, InterruptedException {
        SmallDisk disk = mountAt(run, nodes.get(0), run.directory("disk"), megabytes);
        for (ClusterNode node : nodes) {
            String subdirectory =
                    Files.createDirectory(disk.directory.resolve(node.name())).toString();
            Shell.runChecked(
                    List.of("mount", "--bind", subdirectory, node.storage().toString()));
            run.addCleanup(() -> {
                node.process().killIfRunning();
                Shell.runChecked(List.of("umount", node.storage().toString()));
            });
        }
        return disk;
    }

    /** Fills the disk, and keeps consuming any freed space until {@link #free} is called. */
    public void keepFull() throws IOException {
        fill();
        isKeptFull = true;
        writer = CompletableFuture.runAsync(
                () -> {
                    while (isKeptFull) {
                        try {
                            Files.write(directory.resolve(FILLER), BLOCK, StandardOpenOption.APPEND);
                        } catch (IOException full) {
                            LockSupport.parkNanos(RETRY_NANOS);
                        }
                    }
                },
                task -> new Thread(task, "filler").start());
    }

    private void stopWriting() {
        isKeptFull = false;
        writer.join();
    }

    /** Consumes all remaining disk space. */
    public void fill() throws IOException {
        fillLeaving(0);
    }

    /** Fills the disk until about this many bytes are free; other files may change that. */
    public void fillLeaving(long freeBytes) throws IOException {
        try (OutputStream out = Files.newOutputStream(directory.resolve(FILLER))) {
            while (freeBytes == 0 || freeBytes() > freeBytes + BLOCK.length) {
                out.write(BLOCK);
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("No space left")) {
                throw e;
            }
        }
    }

    /** Releases the space that was consumed to fill the disk. */
    public void free() throws IOException {
        stopWriting();
        Files.delete(directory.resolve(FILLER));
    }

    public long freeBytes() throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }
}
