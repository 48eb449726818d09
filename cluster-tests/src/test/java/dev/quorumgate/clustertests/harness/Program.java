package dev.quorumgate.clustertests.harness;

import java.nio.file.Path;
import java.util.List;

/** The program that the members of a cluster run. It gets all settings as flags of {@code quorumgate serve}. */
public interface Program {
    /**
     * The command line, to which the flags are appended.
     *
     * @param temporary directory for what the program writes beside its data; exists
     */
    List<String> command(Path temporary);

    /** The product, as packaged. */
    Program QUORUMGATE = new QuorumgateProgram(List.of());

    /** The product, with another heap than the usual 256 MiB. */
    static Program withHeap(String size) {
        return new QuorumgateProgram(List.of("-Xmx" + size));
    }

    /** A class of these tests with a {@code main} method. */
    static Program ofTests(Class<?> mainClass) {
        return new TestProgram(mainClass);
    }
}
