package dev.quorumgate.clustertests.harness;

import java.nio.file.Path;
import java.util.List;

/** The program that the members of a cluster run. It gets all settings as flags of {@code quorumgate serve}. */
public interface Program {
    /**
     * Returns the command line, to which the caller appends the flags.
     *
     * @param tempDir an existing directory for the program's temporary files
     */
    List<String> command(Path tempDir);

    /** The packaged Quorumgate build of this checkout. */
    Program QUORUMGATE = new QuorumgateProgram(List.of());

    /** Returns Quorumgate with the given maximum heap size instead of the default 256 MiB. */
    static Program withHeap(String size) {
        return withOptions("-Xmx" + size);
    }

    /** Returns Quorumgate with JVM options that override the defaults. */
    static Program withOptions(String... options) {
        return new QuorumgateProgram(List.of(options));
    }

    /** Returns a program that runs the {@code main} method of a test class. */
    static Program ofMainClass(Class<?> mainClass) {
        return new TestProgram(mainClass);
    }
}
