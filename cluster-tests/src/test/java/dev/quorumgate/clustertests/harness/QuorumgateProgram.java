package dev.quorumgate.clustertests.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code quorumgate serve} from this checkout. */
public final class QuorumgateProgram implements Program {
    public static final String MAIN_CLASS = "dev.quorumgate.app.Main";

    private final List<String> options;

    /** Creates a program whose JVM gets {@code options} after the default options. */
    QuorumgateProgram(List<String> options) {
        this.options = List.copyOf(options);
    }

    @Override
    public List<String> command(Path tempDir) {
        List<String> jvmOptions = new ArrayList<>(ClassArchive.jvmOptions());
        jvmOptions.addAll(options);
        List<String> command = new ArrayList<>(JavaCommand.of(tempDir, jvmOptions, Build.nodeClassPath()));
        command.addAll(List.of(MAIN_CLASS, "serve"));
        return command;
    }
}
