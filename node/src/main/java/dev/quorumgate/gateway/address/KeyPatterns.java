package dev.quorumgate.gateway.address;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes pods, builds, dates and teams in a grouping key. The patterns may change in any release, so the state machine must not use them. */
public final class KeyPatterns {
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

    /** Also with a time, a name, or the run type that Airflow puts first. */
    private static final Pattern DATE =
            Pattern.compile("(?:(.+-)|\\w+__)?20[2-9]\\d([-_]?)(0\\d|1[0-2])\\2[0-3]\\d([T_ ]\\d\\d[\\d:.+Z_-]*)?");

    /** Matches name=value. A value without a digit, as in run=weekly, is a chosen name. */
    private static final Pattern BUILD = Pattern.compile(
            "(run|build|(\\w+_)?(run|build|pipeline)_?(id|iid|number)|ci_(run|build)|(ci_)?job_?(id|number))=\\D*\\d.*|pipeline=\\d+");

    private static final Pattern AGENT = Pattern.compile("agent|runner");
    private static final Set<String> SCOPES =
            Set.of("team", "env", "environment", "deployment_environment", "deployment_environment_name");
    private static final Pattern NUMBER_OF_A_RUN = Pattern.compile("(run|build|pipeline)[-_]?\\d+|(ci-)?\\d{4,11}");
    private static final Set<String> NODES = Set.of("node", "node_name", "k8s_node_name");
    private static final int LENGTH_MIN = 8;
    private static final int LENGTH_MAX = 253;

    private KeyPatterns() {}

    /** Returns the address that a group has without {@code run_labels}. */
    public static GroupingKey address(GroupingKey key) {
        List<Label> labels = null;
        boolean hasPod = false;
        for (int i = 0; i < key.labels().size(); i++) {
            Label label = key.labels().get(i);
            String lasting = lastingPart(label);
            // With a star, each idle agent of a pool would become overdue.
            if (lasting.equals(label.value())
                    && isBuild(label)
                    && key.labels().stream().noneMatch(KeyPatterns::isAgent)) {
                lasting = "*";
            }
            if (!lasting.equals(label.value())) {
                labels = labels == null ? new ArrayList<>(key.labels()) : labels;
                labels.set(i, new Label(label.name(), lasting));
                // The node is all that distinguishes the pods of a DaemonSet.
                hasPod |= key.labels().size() > 2
                        && (POD_OF_CRON_JOB.matcher(label.value()).matches()
                                || POD_OF_DEPLOYMENT.matcher(label.value()).matches());
            }
        }
        return labels == null ? key : without(GroupingKey.of(labels), hasPod ? NODES : Set.of());
    }

    public static GroupingKey without(GroupingKey key, Collection<String> names) {
        List<Label> rest = new ArrayList<>(key.labels());
        return rest.removeIf(label -> names.contains(label.name())) ? GroupingKey.of(rest) : key;
    }

    /** Returns the value of a label, with a star for what a container platform or a scheduler has generated. */
    public static String lastingPart(Label label) {
        String value = label.value();
        boolean namesPod = label.name().contains("pod");
        if ((value.length() < LENGTH_MIN && !namesPod)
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
        if (value.contains("20") && name.usePattern(DATE).matches()) {
            return Objects.toString(name.group(1), "") + "*";
        }
        return name.usePattern(ID).matches() ? "*" : value;
    }

    /** Returns the build number or the scheduled time in a key, which the shards and retries of a run share; an empty text if it has none. */
    public static String runNumber(GroupingKey key) {
        StringBuilder numbers = new StringBuilder();
        for (Label label : key.labels()) {
            Matcher pod = POD_OF_CRON_JOB.matcher(label.value().length() > LENGTH_MAX ? "" : label.value());
            boolean isNumber = isBuild(label)
                    || (!label.name().equals(GroupingKey.JOB)
                            && NUMBER_OF_A_RUN.matcher(label.value()).matches());
            numbers.append(isNumber ? label.value() : pod.matches() ? pod.group(2) : "");
        }
        return numbers.toString();
    }

    /** Returns the labels that name a team or an environment. */
    public static List<Label> scope(GroupingKey key) {
        List<Label> scope = new ArrayList<>(key.labels());
        scope.removeIf(label -> !SCOPES.contains(label.name()));
        return scope;
    }

    private static boolean isAgent(Label label) {
        return !label.name().equals(GroupingKey.JOB)
                && AGENT.matcher(label.name() + "=" + label.value()).find();
    }

    private static boolean isBuild(Label label) {
        return label.name().length() + label.value().length() <= LENGTH_MAX
                && BUILD.matcher(label.name() + "=" + label.value()).matches();
    }
}
