package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FollowerLogLossDetectorTest {
    @Test
    void followerFromOlderDiskImageCatchesUpWithoutNewWrites(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.of(directory, 3)) {
            Member follower = cluster.follower();
            Path storage = cluster.dataDirectory(follower);
            Path image = directory.resolve("image");
            cluster.stop(follower);
            try (Stream<Path> files = Files.walk(storage)) {
                for (Path file : files.toList()) {
                    Files.copy(file, image.resolve(storage.relativize(file)));
                }
            }
            cluster.start(follower);
            cluster.push();
            cluster.push();
            cluster.awaitAllPushes(follower);

            cluster.stop(follower);
            WorkingCopy.deleteRecursively(storage);
            Files.move(image, storage);
            cluster.start(follower);

            cluster.awaitAllPushes(follower);
        }
    }
}
