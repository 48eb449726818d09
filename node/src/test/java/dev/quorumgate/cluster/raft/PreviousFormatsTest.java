package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.proto.log.Command;
import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that data written by earlier versions keeps its meaning: each log entry produces bit-identical outcomes and
 * state, and each store still opens.
 *
 * <p>Each version recorded its files in a subdirectory of {@code src/test/resources/formats}, whose README explains
 * how. A difference is always a bug in the current code, never in the files, because nodes of the two versions would
 * diverge.
 */
class PreviousFormatsTest {
    static final Path FORMATS = Path.of("src/test/resources/formats");

    static final String STORE = "store";
    static final String STORE_OF_SCENES = RecordedLog.SCENES + STORE;
    static final String CLUSTER = "formats";
    static final long TERM = 7;

    @TempDir
    Path temp;

    static List<Path> recordedVersions() throws IOException {
        try (Stream<Path> directories = Files.list(FORMATS)) {
            return directories
                    .filter(directory -> Files.isDirectory(directory.resolve(STORE)))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Returns the versions that also recorded the logs of scenario tests, which are those with log format 8 or later.
     */
    static List<Path> versionsWithScenarios() throws IOException {
        return recordedVersions().stream()
                .filter(directory -> !directory.getFileName().toString().matches("v0\\.1(-.*)?"))
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recordedVersions")
    void replayedLogMatchesRecordedResultsAndStore(Path version) throws IOException {
        assertStoreHas(version.resolve(STORE), RecordedLog.read(version, "").replay());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("versionsWithScenarios")
    void replayedScenariosMatchRecordedResultsAndStore(Path version) throws IOException {
        StateView last = StateView.EMPTY;
        for (RecordedLog scene : RecordedLog.readScenarios(version)) {
            last = scene.replay();
        }

        assertStoreHas(version.resolve(STORE_OF_SCENES), last);
        assertThat(TestStateViews.dump(last))
                .extracting(line -> line.split("\\W", 2)[0])
                .contains("ledger", "gone", "marks", "Sender");
    }

    /** Constants are compared directly, because many limits are too large for a recorded log to reach. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("versionsWithScenarios")
    void recordedConstantsAreUnchanged(Path version) throws Exception {
        assertThat(RecordedConstants.findDifferences(version, FormatConstants.read()))
                .as(
                        "another value needs a new format, and another name a line in %s/%s",
                        FORMATS, RecordedConstants.MOVES)
                .isEmpty();
    }

    private void assertStoreHas(Path checkpoint, StateView groups) throws IOException {
        WorkingCopy.create(Optional.of(checkpoint), temp.resolve("live"));

        try (GroupStore store = GroupStore.open(temp.resolve("live"), CLUSTER)) {
            GroupStore.LoadedState content = store.load();

            assertThat(content.appliedTerm()).isEqualTo(TERM);
            assertThat(TestStateViews.dump(content.view())).isEqualTo(TestStateViews.dump(groups));
        }
    }

    /** Unchecked pushes store inconsistent metrics, which exercise logic that no other recording reaches. */
    @Test
    void replayedUncheckedPushesMatchRecordedResults() throws IOException {
        RecordedLog recording = RecordedLog.read(FORMATS.resolve("v0.1"), "unchecked-");

        assertThat(recording.states()).hasSizeGreaterThan(500);
        recording.replay();
    }

    /** A change to a command or format that the recording lacks would go undetected. */
    @Test
    void oldestRecordingCoversOriginalCommandsAndFormats() throws IOException {
        Set<Integer> formats = new TreeSet<>();
        Set<Command.KindCase> kinds = EnumSet.noneOf(Command.KindCase.class);
        for (LogEntry entry : RecordedLog.read(FORMATS.resolve("v0.1"), "").entries()) {
            formats.add(entry.getFormatVersion());
            entry.getCommandsList().forEach(command -> kinds.add(command.getKindCase()));
        }

        assertThat(formats).containsExactly(1, 2, 3);
        assertThat(kinds)
                .containsExactlyInAnyOrderElementsOf(EnumSet.range(Command.KindCase.PUSH, Command.KindCase.WIPE));
    }

    @Test
    void latestRecordingCoversAllCommandsInNewestFormat() throws IOException {
        RecordedLog recording =
                RecordedLog.read(recordedVersions().get(recordedVersions().size() - 1), "");
        Set<Class<?>> kinds = new HashSet<>();
        for (int i = 0; i < recording.entries().size(); i++) {
            Batch batch = recording.decodeBatch(i);
            if (batch.format() == LogFormat.NEWEST) {
                batch.commands().forEach(command -> kinds.add(command.getClass()));
            }
        }

        assertThat(kinds)
                .as("commands of format %d; see %s/README.md", LogFormat.NEWEST, FORMATS)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(dev.quorumgate.state.command.Command.Visitor.class.getMethods())
                                .<Class<?>>map(method -> method.getParameterTypes()[0])
                                .toList());
    }
}
