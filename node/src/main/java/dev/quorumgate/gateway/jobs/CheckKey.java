package dev.quorumgate.gateway.jobs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address of a check: a grouping key without the parts that change from run to run. It depends on no history and no clock. */
record CheckKey(GroupingKey labels) {
    private static final String RANDOM = "[b-df-hj-np-tv-z0-9]";

    /** The host name of an indexed pod has no random part. */
    private static final Pattern POD_OF_CRON_JOB =
            Pattern.compile("(.+)-([2-9]\\d{7})(?=-)(-\\d{1,4})?(-[a-z0-9]{5})?");

    private static final Pattern POD_OF_DEPLOYMENT =
            Pattern.compile("(.+)-(" + RANDOM + "{8,10}|[0-9a-f]{8,10})-" + RANDOM + "{5}");

    /** Hosts such as db-pgsql look the same, so this needs a label that is named after pods. */
    private static final Pattern OTHER_POD = Pattern.compile("(.+)-" + RANDOM + "{5}");

    /** Twelve decimal digits are more likely an account. */
    private static final Pattern ID =
            Pattern.compile("(?!\\d+$)[0-9a-f]{12}|[0-9a-f]{64}|\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}");

    private static final Pattern NAME_OF_A_RUN =
            Pattern.compile("(ci_)?(run|build|(run|build|pipeline|job)_?(id|number))");
    private static final Pattern NUMBER_OF_A_RUN = Pattern.compile("(run|build|pipeline)[-_]?\\d+|(ci-)?\\d{4,11}");
    private static final Set<String> NODES = Set.of("node", "node_name", "k8s_node_name");
    private static final int ID_LENGTH_MIN = 12;
    private static final int LENGTH_MAX = 253;

    static CheckKey of(GroupingKey key, JobPolicy policy) {
        Optional<List<String>> runLabels = policy.runLabels();
        if (runLabels.isPresent()) {
            return without(key, runLabels.get());
        }
        List<Label> labels = null;
        boolean hasPod = false;
        for (int i = 0; i < key.labels().size(); i++) {
            Label label = key.labels().get(i);
            String lasting = lastingPart(label);
            if (!lasting.equals(label.value())) {
                labels = labels == null ? new ArrayList<>(key.labels()) : labels;
                labels.set(i, new Label(label.name(), lasting));
                // The node is all that distinguishes the pods of a DaemonSet.
                hasPod |= key.labels().size() > 2
                        && (POD_OF_CRON_JOB.matcher(label.value()).matches()
                                || POD_OF_DEPLOYMENT.matcher(label.value()).matches());
            }
        }
        return labels == null ? new CheckKey(key) : without(GroupingKey.of(labels), hasPod ? NODES : Set.of());
    }

    static CheckKey without(GroupingKey key, Collection<String> names) {
        List<Label> rest = new ArrayList<>(key.labels());
        return new CheckKey(rest.removeIf(label -> names.contains(label.name())) ? GroupingKey.of(rest) : key);
    }

    /** Returns the value of a label, with a star for what a container platform has generated. */
    static String lastingPart(Label label) {
        String value = label.value();
        boolean namesPod = label.name().contains("pod");
        if ((value.length() < ID_LENGTH_MIN && !namesPod)
                || value.length() > LENGTH_MAX
                || label.name().equals(GroupingKey.JOB)) {
            return value;
        }
        Matcher name = POD_OF_CRON_JOB.matcher(value);
        if (name.matches()) {
            return name.group(1) + "-*" + Objects.toString(name.group(3), "");
        }
        if (name.usePattern(POD_OF_DEPLOYMENT).matches()
                || (namesPod && name.usePattern(OTHER_POD).matches())) {
            return name.group(1) + "-*";
        }
        return name.usePattern(ID).matches() ? "*" : value;
    }

    /** Returns the build number or the scheduled time in a key, which the shards and retries of a run share; an empty text if it has none. */
    static String runNumber(GroupingKey key) {
        StringBuilder numbers = new StringBuilder();
        for (Label label : key.labels()) {
            Matcher pod = POD_OF_CRON_JOB.matcher(label.value().length() > LENGTH_MAX ? "" : label.value());
            numbers.append(isBuildNumber(label) ? label.value() : pod.matches() ? pod.group(2) : "");
        }
        return numbers.toString();
    }

    /** Returns the labels that the builds of a pipeline share; empty if this is no build. */
    Optional<List<Label>> pipeline() {
        List<Label> rest = new ArrayList<>(labels.labels());
        return rest.removeIf(CheckKey::isBuildNumber) ? Optional.of(rest) : Optional.empty();
    }

    private static boolean isBuildNumber(Label label) {
        return !label.name().equals(GroupingKey.JOB)
                && (NAME_OF_A_RUN.matcher(label.name()).matches()
                        || NUMBER_OF_A_RUN.matcher(label.value()).matches());
    }
}
