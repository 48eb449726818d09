package dev.quorumgate.clustertests.harness.machine;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An ext4 file system on a loop device, under a node's data directory. Its image file holds only what the device has
 * received, so a copy of that file is the disk after a power loss. Writes are neither torn nor reordered.
 */
public final class LoopDisk {
    /** By default, ext4 hides missing syncs: it commits every five seconds, and flushes a file when it is renamed. */
    private static final String MOUNT_OPTIONS = "loop,commit=600,noauto_da_alloc";

    private static final int BLOCK_BYTES = 4096;

    private final Path image;
    private final ClusterNode node;

    private LoopDisk(Path image, ClusterNode node) {
        this.image = image;
        this.node = node;
    }

    /** Mounts a disk until the test ends, or skips the test. The node must not be running yet. */
    public static LoopDisk mountFor(TestRun run, ClusterNode node) throws IOException, InterruptedException {
        assumeTrue(Shell.isOnPath("mkfs.ext4"), "skipped: the program 'mkfs.ext4' is missing");
        LoopDisk disk = new LoopDisk(run.directory("disks").resolve(node.name()), node);
        Shell.runChecked(
                List.of("mkfs.ext4", "-q", "-b" + BLOCK_BYTES, "-Elazy_itable_init=0", disk.image.toString(), "160M"));
        Shell.Result mounted = Shell.run(disk.mountCommand());
        assumeTrue(
                mounted.succeeded(),
                "skipped: loop devices need root: " + mounted.output().strip());
        run.addCleanup(() -> {
            node.process().killIfRunning();
            disk.unmount();
        });
        return disk;
    }

    /** Flips a bit in the first block of a file on the device, and leaves the page cache intact. */
    public void flipBitBelowPageCache(Path file) throws IOException, InterruptedException {
        String extents = Shell.runChecked(List.of("filefrag", "-s", "-v", "-b" + BLOCK_BYTES, file.toString()));
        Matcher firstBlock = Pattern.compile("0: +0\\.\\. *\\d+: +(\\d+)\\.\\.").matcher(extents);
        if (!firstBlock.find()) {
            throw new IOException("the file has no block: " + extents);
        }
        long offset = Long.parseLong(firstBlock.group(1)) * BLOCK_BYTES + Math.min(50, Files.size(file) / 2);
        try (RandomAccessFile device = new RandomAccessFile(image.toFile(), "rw")) {
            device.seek(offset);
            int intact = device.read();
            device.seek(offset);
            device.write(intact ^ 1);
        }
    }

    /** Kills the nodes of these disks at once, and discards everything that they have not synced. */
    public static void simulatePowerLoss(List<LoopDisk> disks) throws IOException, InterruptedException {
        disks.forEach(disk ->
                ProcessHandle.of(disk.node.process().pid()).orElseThrow().destroyForcibly());
        for (LoopDisk disk : disks) {
            disk.node.process().awaitExit();
            disk.discardPageCache();
        }
    }

    private void discardPageCache() throws IOException, InterruptedException {
        Path copy = image.resolveSibling(node.name() + ".copy");
        // Background writeback during the copy would give a state that the device never had.
        do {
            Shell.runChecked(List.of("cp", "--sparse=always", image.toString(), copy.toString()));
        } while (Files.mismatch(image, copy) >= 0);
        unmount();
        Files.move(copy, image, StandardCopyOption.REPLACE_EXISTING);
        Shell.runChecked(mountCommand());
    }

    private List<String> mountCommand() {
        return List.of(
                "mount", "-o", MOUNT_OPTIONS, image.toString(), node.storage().toString());
    }

    private void unmount() throws IOException, InterruptedException {
        Shell.runChecked(List.of("umount", node.storage().toString()));
    }
}
