package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.view.StateView;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the snapshot and the Raft log of a killed node of each release yield the state that the release served.
 * {@code UpgradeTest} starts nodes on the same directories.
 */
class PreviousDataDirectoriesTest {
    @TempDir
    Path temp;

    @ParameterizedTest(name = "{0}")
    @MethodSource("dev.quorumgate.cluster.recovery.RecordedRelease#all")
    void directoryOfKilledNodeHasWhatReleaseServed(RecordedRelease release) throws Exception {
        RecordedRelease.unpack(release.directory().resolve("data.tar.gz"), temp);

        release.assertServedSameAs(RecordedRelease.load(temp.resolve("data")));
    }

    @Test
    void membersOfStoppedClusterHaveWhatEachServed() throws Exception {
        Path recording = RecordedRelease.FORMATS.resolve("v0.5-log11-lagging");
        RecordedRelease.unpack(recording.resolve("members.tar.gz"), temp);

        StateView current = RecordedRelease.load(temp.resolve("members/n1"));
        StateView lagging = RecordedRelease.load(temp.resolve("members/n3"));

        assertThat(RecordedRelease.scrape(current)).isEqualTo(Files.readString(recording.resolve("scrape.txt")));
        assertThat(RecordedRelease.hash(current))
                .isEqualTo(Files.readString(recording.resolve("hash.txt")).strip());
        assertThat(RecordedRelease.scrape(lagging))
                .isEqualTo(Files.readString(recording.resolve("lagging-scrape.txt")));
        assertThat(lagging.position().appliedIndex())
                .isLessThan(current.position().appliedIndex());
    }
}
