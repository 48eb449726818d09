package dev.quorumgate.admin.cli.group;

import dev.quorumgate.proto.admin.Label;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The {@code --job} and {@code -g} flags, which specify a grouping key. */
final class GroupingKeyOptions {
    @Option(names = "--job", paramLabel = "JOB", description = "The job.")
    private Optional<String> job = Optional.empty();

    @Option(names = "-g", paramLabel = "NAME=VALUE", description = "An additional grouping label. Can be repeated.")
    private Map<String, String> extraLabels = new TreeMap<>();

    List<Label> labels() {
        List<Label> labels = new ArrayList<>();
        job.ifPresent(value -> labels.add(newLabel("job", value)));
        extraLabels.forEach((name, value) -> labels.add(newLabel(name, value)));
        return labels;
    }

    private static Label newLabel(String name, String value) {
        return Label.newBuilder().setName(name).setValue(value).build();
    }
}
