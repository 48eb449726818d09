package dev.quorumgate.clustertests.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@code quorumgate serve} of this checkout. */
public final class QuorumgateProgram implements Program {
    public static final String MAIN_CLASS = "dev.quorumgate.app.Main";

    private final List<String> options;

    /**
     * @param options of the JVM, after the usual ones
     */
    QuorumgateProgram(List<String> options) {
        this.options = List.copyOf(options);
    }

    @Override
    public List<String> command(Path temporary) {
        List<String> all = new ArrayList<>(ClassArchive.options());
        all.addAll(options);
        List<String> command = new ArrayList<>(JavaCommand.of(temporary, all, Build.nodeClassPath()));
        command.addAll(List.of(MAIN_CLASS, "serve"));
        return command;
    }
}
