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
    private static final String OTHER_MEMBERS = "n1=h1:9191:9192,n2=h2:9191:9192,n4=h4:9191:9192";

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
    void assignsNewClusterIdAfterAbandonedBootstrap() throws Exception {
        DataDirectory.Identity original =
                DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", MEMBERS));

        DataDirectory.Identity reassigned =
                DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", OTHER_MEMBERS));

        assertThat(reassigned.clusterId()).isNotEqualTo(original.clusterId());
        assertThat(reassigned.incarnation()).isEqualTo(original.incarnation());
    }

    @Test
    void acceptsRestoredDirectory() throws Exception {
        directory.writeIdentity(restoredIdentity());

        assertThat(DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", MEMBERS)))
                .isEqualTo(restoredIdentity());
    }

    @Test
    void rejectsMismatchedFlagsForRestoredDirectory() throws Exception {
        directory.writeIdentity(restoredIdentity());

        assertThatThrownBy(() -> DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", OTHER_MEMBERS)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("start it with --cluster.initial-members=" + MEMBERS + ", or restore the backup");
        assertThatThrownBy(() -> DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n2", MEMBERS)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to node 'n1' but this node was started as 'n2'");
        assertThat(directory.readIdentity()).contains(restoredIdentity());
    }

    @Test
    void suggestsEmptyingDirectoryOnlyForSingleNode() throws Exception {
        NodeConfig.Cluster renamed =
                NodeConfigReader.read(List.of("--cluster.node-id=n2"), Map.of()).cluster();
        DataDirectoryCheck.loadOrCreateIdentity(
                directory, NodeConfigReader.read(List.of(), Map.of()).cluster());

        assertThatThrownBy(() -> DataDirectoryCheck.loadOrCreateIdentity(directory, renamed))
                .hasMessageContaining("or empty the directory");

        directory.writeIdentity(restoredIdentity());

        assertThatThrownBy(() -> DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n2", MEMBERS)))
                .hasMessageContaining("start it with --cluster.node-id=n1")
                .hasMessageNotContaining("empty the directory");
    }

    @Test
    void doesNotSuggestEmptyingDirectoryAfterClusterHasGrown() throws Exception {
        NodeConfig.Cluster singleNode =
                NodeConfigReader.read(List.of("--cluster.node-id=n1"), Map.of()).cluster();
        DataDirectoryCheck.loadOrCreateIdentity(directory, singleNode);

        assertThatThrownBy(() -> DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", MEMBERS)))
                .hasMessageContaining("start it without --cluster.initial-members")
                .hasMessageContaining("or empty the directory");

        unpackLegacyDataDirectory(); // its stored configuration has three members
        directory.writeIdentity(DataDirectory.Identity.forBootstrap("n1", RECORDED_CLUSTER, "i1", "")
                .asActiveMember());

        assertThatThrownBy(() -> DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", MEMBERS)))
                .hasMessageContaining("start it without --cluster.initial-members")
                .hasMessageNotContaining("empty the directory");
    }

    /** The members may be unknown only because the disk with the Raft log is not mounted. */
    @Test
    void doesNotSuggestEmptyingUsedDirectoryWithUnknownMembers() throws Exception {
        directory.writeIdentity(DataDirectory.Identity.forBootstrap("n1", RECORDED_CLUSTER, "i1", "")
                .asActiveMember()
                .withRaftMetadata());

        assertThatThrownBy(() -> DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", MEMBERS)))
                .hasMessageContaining("start it without --cluster.initial-members")
                .hasMessageNotContaining("empty the directory");
    }

    /** A changed address needs a new peer ID, because the Raft leader caches each ID's address permanently. */
    @Test
    void createsNewIdWhenJoiningNodeChangesAddress() throws Exception {
        DataDirectory.Identity misconfigured =
                DataDirectoryCheck.loadOrCreateIdentity(directory, joiningConfig("wrong:9191"));

        DataDirectory.Identity corrected = DataDirectoryCheck.loadOrCreateIdentity(directory, joiningConfig("h4:9191"));

        assertThat(corrected.id()).isNotEqualTo(misconfigured.id());
        assertThat(corrected.previousId()).isEmpty();
        assertThat(DataDirectoryCheck.loadOrCreateIdentity(directory, joiningConfig("h4:9191")))
                .isEqualTo(corrected);
    }

    @Test
    void acceptsLegacyDataDirectory() throws Exception {
        unpackLegacyDataDirectory();

        DataDirectory.Identity identity =
                DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", RECORDED_MEMBERS));

        assertThat(identity.clusterId()).isEqualTo(RECORDED_CLUSTER);
        assertThat(identity.hasParticipated()).isTrue();
        assertThat(identity.hasRaftMetadata()).isFalse();
    }

    /**
     * The earliest versions did not record that a data directory was used, but every startup left a {@code live}
     * directory.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "/current", "/current/raft-meta"})
    void rejectsLegacyDataDirectoryWithoutVoteFile(String deleted) throws Exception {
        unpackLegacyDataDirectory();
        WorkingCopy.deleteRecursively(path.resolve("raft/" + RECORDED_CLUSTER + deleted));

        assertThatThrownBy(
                        () -> DataDirectoryCheck.loadOrCreateIdentity(directory, clusterConfig("n1", RECORDED_MEMBERS)))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(
                        "data directory '" + path + "' of node 'n1' has been used before, but lacks 'raft/b8e19e6e")
                .hasMessageContaining("If it was moved away, put it back")
                .hasMessageEndingWith("quorumgate member replace n1");
    }

    @Test
    void keepsIdentityIfFirstStartupFailedBeforeRaftStarted() throws Exception {
        NodeConfig.Cluster singleNode =
                NodeConfigReader.read(List.of(), Map.of()).cluster();
        DataDirectory.Identity first = DataDirectoryCheck.loadOrCreateIdentity(directory, singleNode);

        assertThat(DataDirectoryCheck.loadOrCreateIdentity(directory, singleNode))
                .isEqualTo(first);
    }

    @Test
    void rejectsUsedSingleNodeDirectoryWithoutLog() throws Exception {
        NodeConfig.Cluster singleNode =
                NodeConfigReader.read(List.of(), Map.of()).cluster();
        directory.writeIdentity(
                DataDirectoryCheck.loadOrCreateIdentity(directory, singleNode).withRaftMetadata());

        assertThatThrownBy(() -> DataDirectoryCheck.loadOrCreateIdentity(directory, singleNode))
                .hasMessageContaining("has been used before, but lacks 'raft/")
                .hasMessageContaining("restore a backup to an empty directory (quorumgate backup restore)");
    }

    private void unpackLegacyDataDirectory() throws Exception {
        Path record = Path.of("src/test/resources/formats/v0.1/members.tar.gz");
        Process tar = new ProcessBuilder(
                        "tar", "-xzf", record.toString(), "-C", path.toString(), "--strip-components=2", "members/n1")
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();
    }

    private static NodeConfig.Cluster joiningConfig(String address) throws Exception {
        return NodeConfigReader.read(
                        List.of(
                                "--cluster.node-id=n4",
                                "--cluster.join=h1:9192",
                                "--cluster.insecure",
                                "--cluster.advertise-address=" + address),
                        Map.of())
                .cluster();
    }

    private static DataDirectory.Identity restoredIdentity() {
        return DataDirectory.Identity.forRestore("n1", "c1", "i1", MEMBERS);
    }

    private static NodeConfig.Cluster clusterConfig(String node, String members) throws Exception {
        return NodeConfigReader.read(
                        List.of(
                                "--cluster.node-id=" + node,
                                "--cluster.initial-members=" + members,
                                "--cluster.insecure"),
                        Map.of())
                .cluster();
    }
}
