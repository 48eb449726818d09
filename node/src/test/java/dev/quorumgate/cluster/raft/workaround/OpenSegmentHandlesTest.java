package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class OpenSegmentHandlesTest {
    @Test
    void keepsDeletedSegmentsOpenUntilReleased(@TempDir Path directory) throws IOException {
        for (String name : List.of("log_0-9", "log_inprogress_10", "raft-meta")) {
            Files.createFile(directory.resolve(name));
        }
        OpenSegmentHandles segments = OpenSegmentHandles.open(directory);
        Files.delete(directory.resolve("log_0-9"));
        assertThat(listOpenFiles(directory)).containsExactlyInAnyOrder("log_0-9 (deleted)", "log_inprogress_10");

        segments.release();
        assertThat(listOpenFiles(directory)).isEmpty();
    }

    private static List<String> listOpenFiles(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                Path file = resolveDescriptor(descriptor);
                if (directory.toRealPath().equals(file.getParent())) {
                    names.add(file.getFileName().toString());
                }
            }
        }
        return names;
    }

    private static Path resolveDescriptor(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor);
        } catch (NoSuchFileException e) {
            return descriptor; // another thread has closed it
        }
    }
}
