package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The node's class data sharing (CDS) archive, which halves startup time. The launcher's training run creates the
 * archive once per build, so it covers leaders, followers and gRPC clients.
 */
public final class ClassArchive {
    private static final String TRAINING_RUN = "dev.quorumgate.app.TrainingRun";

    private static @Nullable List<String> options;

    private ClassArchive() {}

    /** Returns the JVM options that enable the archive, and creates the archive if necessary. */
    public static synchronized List<String> jvmOptions() {
        if (options == null) {
            try {
                // A JVM that cannot use the archive must start without a warning, because tests check the node's
                // output.
                options =
                        List.of("-Xshare:auto", "-XX:SharedArchiveFile=" + createIfMissing(), "-Xlog:cds*=off:stderr");
            } catch (IOException e) {
                throw new IllegalStateException("cannot make a class archive of the node", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
        }
        return options;
    }

    private static Path createIfMissing() throws IOException, InterruptedException {
        Path directory = Build.target().resolve("class-archive");
        Path archive =
                directory.resolve("node-" + Build.nodeJarModifiedTime().toMillis() + "-" + Runtime.version() + ".jsa");
        if (Files.exists(archive)) {
            return archive;
        }
        Directories.delete(directory);
        Directories.create(directory);
        Path unfinished = directory.resolve("unfinished.jsa");
        List<String> command = new ArrayList<>(
                JavaCommand.of(directory, List.of("-XX:ArchiveClassesAtExit=" + unfinished), Build.nodeClassPath()));
        command.addAll(List.of(TRAINING_RUN, directory.resolve("data").toString(), "0"));
        Shell.runChecked(command);
        return Files.move(unfinished, archive, StandardCopyOption.ATOMIC_MOVE);
    }
}
