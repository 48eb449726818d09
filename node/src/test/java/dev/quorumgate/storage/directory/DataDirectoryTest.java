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
    void remembersItsCluster() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp.resolve("data"))) {
            assertThat(directory.identity()).isEmpty();
            directory.mark(IDENTITY);
        }

        try (DataDirectory directory = DataDirectory.open(temp.resolve("data"))) {
            assertThat(directory.identity()).contains(IDENTITY);
        }
    }

    @Test
    void marksAFoundingMemberLikeThePreviousVersion() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.mark(IDENTITY);
        }

        assertThat(Files.readAllLines(temp.resolve("identity")).subList(1, 7))
                .containsExactly(
                        "cluster=cluster",
                        "format=1",
                        "founded=true",
                        "incarnation=incarnation",
                        "initial-members=n1=a:1:2,n2=b:1:2",
                        "node=n1");
    }

    @ParameterizedTest
    @MethodSource("laterIdentities")
    void remembersRemovedMembers(DataDirectory.Identity identity) throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.mark(identity);

            assertThat(directory.identity()).contains(identity);
        }
    }

    static Stream<DataDirectory.Identity> laterIdentities() {
        DataDirectory.Identity joining =
                DataDirectory.Identity.joining("n4", "incarnation", NodeId.of("n4~0123abcd"), "h4:1 h4:2");
        return Stream.of(
                joining,
                joining.in("cluster"),
                joining.in("cluster").founding(),
                IDENTITY.used(),
                joining.in("cluster").used().founding(),
                IDENTITY.moving(NodeId.of("n1~0123abcd"), "h1:1 h1:2"),
                IDENTITY.moving(NodeId.of("n1~0123abcd"), "h1:1 h1:2").founding(),
                IDENTITY.removed("at log index 7 = by n2"),
                DataDirectory.Identity.restored("n1", "cluster", "incarnation", "n1=a:1:2"));
    }

    /** Reads an identity file recorded by the first version that wrote format 2. The fixture must never change. */
    @Test
    void readsFilesOfTheFirstVersionOfFormat2() throws IOException {
        Files.copy(Path.of("src/test/resources/formats/v0.1/identity-format-2"), temp.resolve("identity"));

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.identity())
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
    void keepsItsIdThroughTwoMoves() {
        DataDirectory.Identity moved =
                IDENTITY.moving(NodeId.of("n1~0123abcd"), "h1:1 h1:2").moving(NodeId.of("n1~4567abcd"), "h1:3 h1:4");

        assertThat(moved.previousId()).contains(NodeId.of("n1"));
    }

    @Test
    void remembersTheOtherMembers() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.rememberMember("n2", "a");
            directory.rememberMember("n3", "b");
            directory.rememberMember("n2", "c");
        }

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.knownMembers()).isEqualTo(Map.of("n2", "c", "n3", "b"));
        }
    }

    @Test
    void remembersTheLastStart() throws IOException {
        ServeCommandLine start = new ServeCommandLine(List.of("--cluster.node-id=n1", "--storage.path=/my data"));
        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.lastStart().flags()).isEmpty();
            directory.rememberStart(new ServeCommandLine(List.of("--storage.path=/other")));
            directory.rememberStart(start);
        }

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.lastStart()).isEqualTo(start);
        }
    }

    @Test
    void isUsedByOneProcessAtATime() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThatThrownBy(() -> DataDirectory.open(directory.path()))
                    .hasMessage("data directory '" + temp + "' is in use by process "
                            + ProcessHandle.current().pid()
                            + "; stop it, or give this node its own --storage.path");
        }
        DataDirectory.open(temp).close();
    }

    @Test
    void isReleasedByAStoppingProcess() throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        DataDirectory stopping = DataDirectory.open(temp);
        stopping.markStopping();

        CompletableFuture<DataDirectory> next = CompletableFuture.supplyAsync(() -> openAfterStop(told::add));
        await().until(() -> !told.isEmpty());
        assertThat(next).isNotDone();
        stopping.close();

        next.get(10, TimeUnit.SECONDS).close();
        assertThat(told)
                .containsExactly("waiting for process "
                        + ProcessHandle.current().pid() + " to stop; it uses data directory '" + temp + "'");
        DataDirectory.openIfUsedBefore(temp, Duration.ZERO).orElseThrow().close();
    }

    private DataDirectory openAfterStop(Consumer<String> tell) {
        try {
            return DataDirectory.openAfterStop(temp, Duration.ofSeconds(10), tell);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void isADirectory() throws IOException {
        Path file = Files.createFile(temp.resolve("file"));

        assertThatThrownBy(() -> DataDirectory.open(file))
                .hasMessageContaining("data directory '" + file + "' is not a directory");
    }

    @Test
    void detectsAMissingMark() throws IOException {
        Files.createDirectories(temp.resolve("raft/group"));

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThatThrownBy(directory::identity)
                    .hasMessageContaining("has a log but no file 'identity'; put that file back");
        }
    }

    @Test
    void detectsAMissingLog() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.mark(IDENTITY);
            Files.delete(temp.resolve("raft"));

            assertThatThrownBy(directory::identity).hasMessageContaining("of node 'n1' has lost its log ('raft')");
        }
    }

    @Test
    void ignoresAStartThatEndedBeforeItWasMarked() throws IOException {
        Files.createDirectories(temp.resolve("raft"));

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.identity()).isEmpty();
        }
    }

    @Test
    void refusesAMarkOfANewerFormat() throws IOException {
        Files.writeString(temp.resolve("identity"), "format=3\n");

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThatThrownBy(directory::identity)
                    .hasMessageContaining("has format 3, this program reads up to 2; upgrade it");
        }
    }

    @ParameterizedTest
    @CsvSource({"rwxr-xr-x, live, rwx------", "rwxr-x---, live, rwxr-x---", "rwxr-xr-x, photos, rwxr-xr-x"})
    void becomesPrivateUnlessItsOwnerSharesIt(String before, String entry, String after) throws IOException {
        Files.createDirectory(temp.resolve(entry));
        Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString(before));

        DataDirectory.open(temp).close();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(temp)))
                .isEqualTo(after);
    }
}
