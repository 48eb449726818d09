package dev.quorumgate.clustertests.harness.machine;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Sets the wall clock of running nodes ahead, with a preloaded library. Needs a C compiler. */
public final class WrongClock {
    private final Path library;
    private final Path controlFile;

    private WrongClock(Path library, String name) {
        this.library = library;
        this.controlFile = library.resolveSibling(name);
    }

    /** Compiles the library, or skips the test if there is no C compiler. The clock is correct at first. */
    public static WrongClock create(TestRun run) throws IOException, InterruptedException {
        return new WrongClock(PreloadedLibrary.compile(run, "wrong-clock"), "ahead");
    }

    /** Returns a clock for another machine, which is set independently of this one. */
    public WrongClock forMachine(String name) {
        return new WrongClock(library, "ahead-" + name);
    }

    /** Returns the command prefix that makes a node use this clock. */
    public List<String> commandPrefix() {
        return List.of("env", "LD_PRELOAD=" + library, "CLOCK_AHEAD=" + controlFile);
    }

    /** Sets the clock another 30 days ahead. */
    public void setAhead() throws IOException {
        advance(Duration.ofDays(30));
    }

    /** Advances the clock. The library reads the offset from the length of a sparse file, which changes atomically. */
    public void advance(Duration duration) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(controlFile.toFile(), "rw")) {
            file.setLength(file.length() + duration.toSeconds());
        }
    }

    public void correct() throws IOException {
        Files.delete(controlFile);
    }
}
