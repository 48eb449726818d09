package dev.quorumgate.clustertests.harness.machine;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Kills a node just before a chosen rename or deletion of a file, with a preloaded library. */
public final class CrashPoints {
    private final Path library;

    private CrashPoints(Path library) {
        this.library = library;
    }

    /** Compiles the library, or skips the test if there is no C compiler. */
    public static CrashPoints create(TestRun run) throws IOException, InterruptedException {
        return new CrashPoints(PreloadedLibrary.compile(run, "crash-point"));
    }

    public List<String> commandPrefix() {
        return List.of("env", "LD_PRELOAD=" + library, "CRASH_POINT=" + controlSymlink());
    }

    /**
     * Kills the node at a system call. Works once in each process.
     *
     * @param point such as {@code 2 unlink *.sst} for the second deletion of an SST file from now on
     */
    public void arm(String point) throws IOException {
        Files.createSymbolicLink(controlSymlink(), Path.of(point));
    }

    public void disarm() throws IOException {
        Files.delete(controlSymlink());
    }

    private Path controlSymlink() {
        return library.resolveSibling("point");
    }
}
