package dev.quorumgate.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class DataDirectoryTest {
    private static final DataDirectory.Identity IDENTITY =
            new DataDirectory.Identity("n1", "cluster", "incarnation", "n1=a:1:2,n2=b:1:2", true);

    @TempDir
    Path temp;

    @Test
    void persistsIdentityAcrossReopen() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp.resolve("data"))) {
            assertThat(directory.readIdentity()).isEmpty();
            directory.writeIdentity(IDENTITY);
        }

        try (DataDirectory directory = DataDirectory.open(temp.resolve("data"))) {
            assertThat(directory.readIdentity()).contains(IDENTITY);
        }
    }

    @Test
    void writesBootstrapMemberIdentityInFormat2() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.writeIdentity(IDENTITY);
        }

        assertThat(Files.readAllLines(temp.resolve("identity")).subList(1, 10))
                .containsExactly(
                        "cluster=cluster",
                        "format=2",
                        "founded=true",
                        "incarnation=incarnation",
                        "initial-members=n1=a:1:2,n2=b:1:2",
                        "node=n1",
                        "origin=founded",
                        "peer=n1",
                        "state=member");
    }

    @ParameterizedTest
    @MethodSource("lifecycleIdentities")
    void roundTripsIdentityInEachMembershipState(DataDirectory.Identity identity) throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.writeIdentity(identity);

            assertThat(directory.readIdentity()).contains(identity);
        }
    }

    static Stream<DataDirectory.Identity> lifecycleIdentities() {
        DataDirectory.Identity joining =
                DataDirectory.Identity.forJoin("n4", "incarnation", NodeId.of("n4~0123abcd"), "h4:1 h4:2");
        return Stream.of(
                joining,
                joining.withClusterId("cluster"),
                joining.withClusterId("cluster").asActiveMember(),
                IDENTITY.withRaftMetadata(),
                joining.withClusterId("cluster").withRaftMetadata().asActiveMember(),
                IDENTITY.withAddressChange(NodeId.of("n1~0123abcd"), "h1:1 h1:2"),
                IDENTITY.withAddressChange(NodeId.of("n1~0123abcd"), "h1:1 h1:2")
                        .asActiveMember(),
                IDENTITY.asRemovedMember("at log index 7 = by n2"),
                DataDirectory.Identity.forRestore("n1", "cluster", "incarnation", "n1=a:1:2"));
    }

    /** Reads an identity file recorded by the first version that wrote format 2. The fixture must never change. */
    @Test
    void readsRecordedFormat2IdentityFile() throws IOException {
        Files.copy(Path.of("src/test/resources/formats/v0.1/identity-format-2"), temp.resolve("identity"));

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.readIdentity())
                    .contains(new DataDirectory.Identity(
                            "n4",
                            "042294f6-0d48-4a28-9d85-dc4ba7af9ce7",
                            "ea58869b-95cc-4baf-b285-87f1146703c0",
                            "",
                            false,
                            false,
                            DataDirectory.Identity.Origin.JOINED,
                            DataDirectory.Identity.State.REMOVED,
                            NodeId.of("n4~4567abcd"),
                            Optional.of(NodeId.of("n4~0123abcd")),
                            Optional.of("at log index 7 by n2"),
                            Optional.empty()));
        }
    }

    @Test
    void retainsOriginalNodeIdAcrossTwoAddressChanges() {
        DataDirectory.Identity moved = IDENTITY.withAddressChange(NodeId.of("n1~0123abcd"), "h1:1 h1:2")
                .withAddressChange(NodeId.of("n1~4567abcd"), "h1:3 h1:4");

        assertThat(moved.previousId()).contains(NodeId.of("n1"));
    }

    @Test
    void persistsKnownMembers() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.recordMemberDirectoryId("n2", "a");
            directory.recordMemberDirectoryId("n3", "b");
            directory.recordMemberDirectoryId("n2", "c");
        }

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.readMemberDirectoryIds()).isEqualTo(Map.of("n2", "c", "n3", "b"));
        }
    }

    @Test
    void persistsFlagsOfLastStartup() throws IOException {
        ServeCommandLine commandLine = new ServeCommandLine(List.of("--cluster.node-id=n1", "--storage.path=/my data"));
        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.readLastCommandLine().flags()).isEmpty();
            directory.recordCommandLine(new ServeCommandLine(List.of("--storage.path=/other")));
            directory.recordCommandLine(commandLine);
        }

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.readLastCommandLine()).isEqualTo(commandLine);
        }
    }

    @Test
    void openFailsWhileDirectoryIsLocked() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThatThrownBy(() -> DataDirectory.open(directory.path()))
                    .hasMessage("data directory '" + temp + "' is in use by process "
                            + ProcessHandle.current().pid()
                            + "; stop it, or give this node its own --storage.path");
        }
        DataDirectory.open(temp).close();
    }

    @Test
    void waitsForStoppingProcessToReleaseLock() throws Exception {
        List<String> messages = new CopyOnWriteArrayList<>();
        DataDirectory stopping = DataDirectory.open(temp);
        stopping.markStopping();

        CompletableFuture<DataDirectory> next = CompletableFuture.supplyAsync(() -> openAfterStop(messages::add));
        await().until(() -> !messages.isEmpty());
        assertThat(next).isNotDone();
        stopping.close();

        next.get(10, TimeUnit.SECONDS).close();
        assertThat(messages)
                .containsExactly("waiting for process "
                        + ProcessHandle.current().pid() + " to stop; it uses data directory '" + temp + "'");
        DataDirectory.openIfUsedBefore(temp, Duration.ZERO).orElseThrow().close();
    }

    private DataDirectory openAfterStop(Consumer<String> logger) {
        try {
            return DataDirectory.openAfterShutdown(temp, Duration.ofSeconds(10), logger);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void rejectsPathThatIsNotDirectory() throws IOException {
        Path file = Files.createFile(temp.resolve("file"));

        assertThatThrownBy(() -> DataDirectory.open(file))
                .hasMessageContaining("data directory '" + file + "' is not a directory");
    }

    @Test
    void detectsMissingIdentityFile() throws IOException {
        Files.createDirectories(temp.resolve("raft/group"));

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThatThrownBy(directory::readIdentity)
                    .hasMessageContaining("has a log but no file 'identity'; put that file back");
        }
    }

    @Test
    void detectsMissingRaftLog() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.writeIdentity(IDENTITY);
            Files.delete(temp.resolve("raft"));

            assertThatThrownBy(directory::readIdentity).hasMessageContaining("of node 'n1' has lost its log ('raft')");
        }
    }

    @Test
    void treatsEmptyRaftDirectoryWithoutIdentityAsNew() throws IOException {
        Files.createDirectories(temp.resolve("raft"));

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.readIdentity()).isEmpty();
        }
    }

    @Test
    void rejectsIdentityFileWithNewerFormat() throws IOException {
        Files.writeString(temp.resolve("identity"), "format=3\n");

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThatThrownBy(directory::readIdentity)
                    .hasMessageContaining("has format 3, this program reads up to 2; upgrade it");
        }
    }

    @ParameterizedTest
    @CsvSource({"rwxr-xr-x, live, rwx------", "rwxr-x---, live, rwxr-x---", "rwxr-xr-x, photos, rwxr-xr-x"})
    void restrictsWorldReadableDirectoryUnlessItHasUnrelatedFiles(String before, String entry, String after)
            throws IOException {
        Files.createDirectory(temp.resolve(entry));
        Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString(before));

        DataDirectory.open(temp).close();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(temp)))
                .isEqualTo(after);
    }
}
