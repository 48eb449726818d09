package dev.quorumgate.clustertests.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@code main} method of a test class, with the node's libraries on the class path. */
final class TestProgram implements Program {
    private final Class<?> mainClass;

    TestProgram(Class<?> mainClass) {
        this.mainClass = mainClass;
    }

    @Override
    public List<String> command(Path tempDir) {
        String classPath = Build.target().resolve("test-classes") + ":" + Build.nodeClassPath();
        List<String> command = new ArrayList<>(JavaCommand.of(tempDir, List.of(), classPath));
        command.add(mainClass.getName());
        return command;
    }
}
