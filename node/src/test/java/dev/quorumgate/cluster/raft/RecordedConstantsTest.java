package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a recorded format constant may be renamed, but not changed or removed. */
class RecordedConstantsTest {
    @Test
    void comparisonAppliesOnlyRenamesListedForVersion(@TempDir Path formats) throws IOException {
        Path version = Files.createDirectory(formats.resolve("v1"));
        RecordedConstants.write(
                version.resolve(RecordedConstants.FILE),
                new TreeMap<>(Map.of("A.MAX", "1", "A.MAX_AGE", "2", "B.MAX", "3", "C.MAX", "4")));
        Files.write(
                formats.resolve(RecordedConstants.MOVES),
                List.of("# a comment", "", "v1 A.MAX OldA.MAX", "v1 B OldB", "v2 C OldC"));

        assertThat(RecordedConstants.findDifferences(
                        version,
                        Map.of("A.MAX", "9", "OldA.MAX", "1", "A.MAX_AGE", "2", "OldB.MAX", "6", "OldC.MAX", "4")))
                .containsExactly("OldB.MAX was 3, and is 6", "C.MAX was 4, and is missing");
    }
}
