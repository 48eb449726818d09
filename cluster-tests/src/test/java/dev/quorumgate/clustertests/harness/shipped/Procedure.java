package dev.quorumgate.clustertests.harness.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The commands of one section of the manual, which a test runs in order. Each command must succeed, and none may be
 * skipped.
 */
public final class Procedure {
    private final Machines machines;
    private final String section;
    private final Deque<String> remaining;

    /** Reads a section of a page, such as {@code docs/clustering.md}. */
    public Procedure(Machines machines, String page, String section) {
        this.machines = machines;
        this.section = section;
        this.remaining = new ArrayDeque<>(Guide.read(Build.root().resolve(page)).commands(section));
    }

    /** Runs the next command, and returns its output. */
    public String runNext(String host) throws IOException, InterruptedException {
        return machines.runChecked(host, takeCommand());
    }

    /** Runs all remaining commands, and returns their output. */
    public String runRemaining(String host) throws IOException, InterruptedException {
        StringBuilder output = new StringBuilder();
        while (!remaining.isEmpty()) {
            output.append(runNext(host));
        }
        return output.toString();
    }

    /** Removes and returns the next command, so that the caller can run it in the background or on several machines. */
    public String takeCommand() {
        return remaining.remove();
    }

    /** Removes and returns the next {@code count} commands. */
    public List<String> takeCommands(int count) {
        return Stream.generate(this::takeCommand).limit(count).toList();
    }

    public void assertAllCommandsRun() {
        assertThat(remaining).as("commands of '%s' that were not run", section).isEmpty();
    }
}
