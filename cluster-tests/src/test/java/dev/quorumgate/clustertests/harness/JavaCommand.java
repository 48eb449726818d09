package dev.quorumgate.clustertests.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds JVM command lines that are tuned for cheap startup, because many JVMs share two cores. */
public final class JavaCommand {
    private static final int NATIVE_ACCESS_FLAG_JDK = 22;
    private static final int FIRST_JDK_WITHOUT_GC_LOCKER = 25;

    private JavaCommand() {}

    /** Returns a command line for the JDK that runs the tests. The caller appends the main class and its arguments. */
    public static List<String> of(Path tempDir, List<String> options, String classPath) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:ErrorFile=" + Build.target().resolve("logs") + "/hs_err_%p.log",
                "-Djava.io.tmpdir=" + tempDir,
                NativeLibrary.jvmOption(),
                "-Xlog:disable",
                "-Xlog:all=error:stderr"));
        if (Runtime.version().feature() >= NATIVE_ACCESS_FLAG_JDK) {
            command.add("--enable-native-access=ALL-UNNAMED");
        }
        if (Runtime.version().feature() < FIRST_JDK_WITHOUT_GC_LOCKER) {
            // As in the launcher: otherwise compressed scrapes can cause a false OutOfMemoryError.
            command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:GCLockerRetryAllocationCount=1000"));
        }
        command.addAll(options);
        command.addAll(List.of("-cp", classPath));
        return command;
    }
}
