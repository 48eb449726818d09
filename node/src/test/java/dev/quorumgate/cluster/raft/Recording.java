package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.proto.log.Outcomes;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.OutcomeCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.zip.GZIPInputStream;

/** A Raft log written by an earlier version, with one line per entry that records the expected result. */
record Recording(String name, List<LogEntry> entries, List<String> states) {
    static final String ENTRIES = "entries.bin";
    static final String STATES = "states.txt";

    /** The name prefix of the files that contain the short logs captured from scenario tests. */
    static final String SCENES = "scenes-";

    /** The prefix of a line in the states file that starts a new scenario and gives its name. */
    static final String HEADING = "# ";

    /** The number of fields in a result line that includes work units. Versions before log format 7 omit that field. */
    private static final int FIELDS_WITH_STEPS = 7;

    /** Reads the entries file and the states file whose names start with {@code prefix}. Either may be compressed. */
    static Recording read(Path directory, String prefix) throws IOException {
        try (InputStream log = open(directory, prefix + ENTRIES);
                InputStream lines = open(directory, prefix + STATES)) {
            List<LogEntry> entries = new ArrayList<>();
            for (LogEntry entry = LogEntry.parseDelimitedFrom(log);
                    entry != null;
                    entry = LogEntry.parseDelimitedFrom(log)) {
                entries.add(entry);
            }
            return new Recording(
                    prefix + STATES,
                    entries,
                    new String(lines.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .toList());
        }
    }

    /** Reads the scenario logs that {@link PlayedScenes} captured. */
    static List<Recording> readScenes(Path directory) throws IOException {
        Recording all = read(directory, SCENES);
        Iterator<LogEntry> entries = all.entries.iterator();
        List<Recording> scenes = new ArrayList<>();
        for (String line : all.states) {
            if (line.startsWith(HEADING)) {
                scenes.add(new Recording(line.substring(HEADING.length()), new ArrayList<>(), new ArrayList<>()));
            } else {
                Recording scene = scenes.get(scenes.size() - 1);
                scene.entries.add(entries.next());
                scene.states.add(line);
            }
        }
        assertThat(entries).isExhausted();
        return scenes;
    }

    private static InputStream open(Path directory, String name) throws IOException {
        return Files.exists(directory.resolve(name))
                ? Files.newInputStream(directory.resolve(name))
                : new GZIPInputStream(Files.newInputStream(directory.resolve(name + ".gz")));
    }

    Batch batch(int position) throws IOException {
        long index = Long.parseLong(states.get(position).split(" ", 2)[0]);
        return CommandCodec.decode(index, entries.get(position).toByteString().asReadOnlyByteBuffer());
    }

    /**
     * Applies all entries, and returns the final state view. Fails the test at the first result that differs from the
     * recording.
     */
    StateView replay() throws IOException {
        assertThat(entries).hasSameSizeAs(states).isNotEmpty();
        boolean hasSteps = states.get(0).split(" ", -1).length == FIELDS_WITH_STEPS;
        StateView view = StateView.EMPTY;
        for (int i = 0; i < entries.size(); i++) {
            StateTransition step = CommandExecutor.apply(view, batch(i));
            assertThat(hasSteps ? state(step) : line(step.next(), OutcomeCodec.encode(step.outcomes())))
                    .as("line %d of %s", i + 1, name)
                    .isEqualTo(states.get(i));
            view = step.next();
        }
        return view;
    }

    /** Formats the result line of an applied entry. Omits the outcome messages, which later versions may reword. */
    static String state(StateTransition step) throws IOException {
        return line(
                        step.next(),
                        withoutTexts(Outcomes.parseFrom(OutcomeCodec.encode(step.outcomes())))
                                .toByteString()) + " " + step.steps();
    }

    private static String line(StateView view, ByteString outcomes) {
        StateView.Position at = view.position();
        return at.appliedIndex() + " " + at.sequence() + " " + at.timeNanos() + " "
                + HexFormat.of().toHexDigits(at.comparableHash()) + " " + view.seriesCount() + " "
                + HexFormat.of().formatHex(outcomes.toByteArray());
    }

    private static Message withoutTexts(Message message) {
        Message.Builder copy = message.newBuilderForType();
        message.getAllFields()
                .forEach((field, value) -> copy.setField(
                        field,
                        value instanceof List<?> values
                                ? values.stream().map(Recording::withoutText).toList()
                                : withoutText(value)));
        return copy.build();
    }

    private static Object withoutText(Object value) {
        return value instanceof Message message ? withoutTexts(message) : value instanceof String ? "" : value;
    }
}
