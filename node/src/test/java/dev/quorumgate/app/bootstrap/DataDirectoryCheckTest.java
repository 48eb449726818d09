package dev.quorumgate.app.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: only the node that owns a data directory can use it.
 *
 * <p>Method: check directories left by earlier startups, restores and older versions.
 */
class DataDirectoryCheckTest {
    private static final String MEMBERS = "n1=h1:9191:9192,n2=h2:9191:9192,n3=h3:9191:9192";
    private static final String OTHERS = "n1=h1:9191:9192,n2=h2:9191:9192,n4=h4:9191:9192";

    private static final String RECORDED_CLUSTER = "b8e19e6e-b9e4-3e20-95e8-20afa943816e";
    private static final String RECORDED_MEMBERS =
            "n1=127.0.0.1:11502:11503,n2=127.0.0.1:11505:11506,n3=127.0.0.1:11508:11509";

    @TempDir
    Path path;

    private DataDirectory directory;

    @BeforeEach
    void open() throws IOException {
        directory = DataDirectory.open(path);
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    @Test
    void marksTheDirectoryOfAnAbandonedFirstStartAgain() throws Exception {
        DataDirectory.Identity given = DataDirectoryCheck.of(directory, flags("n1", MEMBERS));

        DataDirectory.Identity taken = DataDirectoryCheck.of(directory, flags("n1", OTHERS));

        assertThat(taken.clusterId()).isNotEqualTo(given.clusterId());
        assertThat(taken.incarnation()).isEqualTo(given.incarnation());
    }

    @Test
    void startsFromARestoredDirectory() throws Exception {
        directory.mark(restored());

        assertThat(DataDirectoryCheck.of(directory, flags("n1", MEMBERS))).isEqualTo(restored());
    }

    @Test
    void refusesDifferentFlagsForARestoredDirectory() throws Exception {
        directory.mark(restored());

        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, flags("n1", OTHERS)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("start it with --cluster.initial-members=" + MEMBERS + ", or restore the backup");
        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, flags("n2", MEMBERS)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to node 'n1' but this node was started as 'n2'");
        assertThat(directory.identity()).contains(restored());
    }

    @Test
    void advisesToEmptyOnlyTheDirectoryOfASingleNode() throws Exception {
        NodeConfig.Cluster renamed =
                NodeConfigReader.read(List.of("--cluster.node-id=n2"), Map.of()).cluster();
        DataDirectoryCheck.of(
                directory, NodeConfigReader.read(List.of(), Map.of()).cluster());

        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, renamed))
                .hasMessageContaining("or empty the directory");

        directory.mark(restored());

        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, flags("n2", MEMBERS)))
                .hasMessageContaining("start it with --cluster.node-id=n1")
                .hasMessageNotContaining("empty the directory");
    }

    @Test
    void doesNotAdviseToEmptyTheDirectoryOfASingleNodeWhoseClusterHasGrown() throws Exception {
        NodeConfig.Cluster alone =
                NodeConfigReader.read(List.of("--cluster.node-id=n1"), Map.of()).cluster();
        DataDirectoryCheck.of(directory, alone);

        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, flags("n1", MEMBERS)))
                .hasMessageContaining("start it without --cluster.initial-members")
                .hasMessageContaining("or empty the directory");

        unpackMemberOfTheFirstVersions(); // its stored configuration has three members
        directory.mark(
                DataDirectory.Identity.fresh("n1", RECORDED_CLUSTER, "i1", "").founding());

        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, flags("n1", MEMBERS)))
                .hasMessageContaining("start it without --cluster.initial-members")
                .hasMessageNotContaining("empty the directory");
    }

    /** The members may be unknown only because the disk with the Raft log is not mounted. */
    @Test
    void doesNotAdviseToEmptyAUsedDirectoryWhoseMembersAreUnknown() throws Exception {
        directory.mark(DataDirectory.Identity.fresh("n1", RECORDED_CLUSTER, "i1", "")
                .founding()
                .used());

        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, flags("n1", MEMBERS)))
                .hasMessageContaining("start it without --cluster.initial-members")
                .hasMessageNotContaining("empty the directory");
    }

    /** A changed address needs a new peer ID, because the Raft leader caches each ID's address permanently. */
    @Test
    void createsANewIdForANodeThatWaitsAtAnotherAddress() throws Exception {
        DataDirectory.Identity mistaken = DataDirectoryCheck.of(directory, joining("wrong:9191"));

        DataDirectory.Identity corrected = DataDirectoryCheck.of(directory, joining("h4:9191"));

        assertThat(corrected.id()).isNotEqualTo(mistaken.id());
        assertThat(corrected.previousId()).isEmpty();
        assertThat(DataDirectoryCheck.of(directory, joining("h4:9191"))).isEqualTo(corrected);
    }

    @Test
    void opensADataDirectoryOfTheFirstVersions() throws Exception {
        unpackMemberOfTheFirstVersions();

        DataDirectory.Identity known = DataDirectoryCheck.of(directory, flags("n1", RECORDED_MEMBERS));

        assertThat(known.clusterId()).isEqualTo(RECORDED_CLUSTER);
        assertThat(known.founded()).isTrue();
        assertThat(known.isUsed()).isFalse();
    }

    /**
     * The earliest versions did not record that a data directory was used, but every startup left a {@code live}
     * directory.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "/current", "/current/raft-meta"})
    void refusesADataDirectoryOfTheFirstVersionsWithoutItsVote(String deleted) throws Exception {
        unpackMemberOfTheFirstVersions();
        WorkingCopy.delete(path.resolve("raft/" + RECORDED_CLUSTER + deleted));

        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, flags("n1", RECORDED_MEMBERS)))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(
                        "data directory '" + path + "' of node 'n1' has been used before, but lacks 'raft/b8e19e6e")
                .hasMessageContaining("If it was moved away, put it back")
                .hasMessageEndingWith("quorumgate member replace n1");
    }

    @Test
    void restartsAfterAFirstStartThatFailedBeforeRaft() throws Exception {
        NodeConfig.Cluster alone = NodeConfigReader.read(List.of(), Map.of()).cluster();
        DataDirectory.Identity first = DataDirectoryCheck.of(directory, alone);

        assertThat(DataDirectoryCheck.of(directory, alone)).isEqualTo(first);
    }

    @Test
    void refusesTheUsedDirectoryOfASingleNodeWithoutItsLog() throws Exception {
        NodeConfig.Cluster alone = NodeConfigReader.read(List.of(), Map.of()).cluster();
        directory.mark(DataDirectoryCheck.of(directory, alone).used());

        assertThatThrownBy(() -> DataDirectoryCheck.of(directory, alone))
                .hasMessageContaining("has been used before, but lacks 'raft/")
                .hasMessageContaining("restore a backup to an empty directory (quorumgate backup restore)");
    }

    private void unpackMemberOfTheFirstVersions() throws Exception {
        Path record = Path.of("src/test/resources/formats/v0.1/members.tar.gz");
        Process tar = new ProcessBuilder(
                        "tar", "-xzf", record.toString(), "-C", path.toString(), "--strip-components=2", "members/n1")
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();
    }

    private static NodeConfig.Cluster joining(String address) throws Exception {
        return NodeConfigReader.read(
                        List.of(
                                "--cluster.node-id=n4",
                                "--cluster.join=h1:9192",
                                "--cluster.advertise-address=" + address),
                        Map.of())
                .cluster();
    }

    private static DataDirectory.Identity restored() {
        return DataDirectory.Identity.restored("n1", "c1", "i1", MEMBERS);
    }

    private static NodeConfig.Cluster flags(String node, String members) throws Exception {
        return NodeConfigReader.read(
                        List.of("--cluster.node-id=" + node, "--cluster.initial-members=" + members), Map.of())
                .cluster();
    }
}
