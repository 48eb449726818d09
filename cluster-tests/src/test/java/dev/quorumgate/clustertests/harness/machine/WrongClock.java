package dev.quorumgate.clustertests.harness.machine;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Sets the wall clock of running nodes 30 days ahead, with a preloaded library. Needs a C compiler. */
public final class WrongClock {
    private final Path library;
    private final Path controlFile;

    private WrongClock(Path library) {
        this.library = library;
        this.controlFile = library.resolveSibling("ahead");
    }

    /** Compiles the library, or skips the test if there is no C compiler. The clock is correct at first. */
    public static WrongClock create(TestRun run) throws IOException, InterruptedException {
        return new WrongClock(PreloadedLibrary.compile(run, "wrong-clock"));
    }

    /** Returns the command prefix that makes a node use this clock. */
    public List<String> commandPrefix() {
        return List.of("env", "LD_PRELOAD=" + library, "CLOCK_AHEAD=" + controlFile);
    }

    public void setAhead() throws IOException {
        Files.createFile(controlFile);
    }

    public void correct() throws IOException {
        Files.delete(controlFile);
    }
}
