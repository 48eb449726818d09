package dev.quorumgate.gateway.checks;

import com.google.common.base.CharMatcher;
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

/**
 * Recognizes Kubernetes pod names and numeric build labels in grouping keys, for automatic grouping. Replacing them
 * with the wildcard {@code *} yields the check key, which identifies the check that a group belongs to.
 *
 * <p>Add no pattern: a value that only looks generated lets one group's success clear another's failure, and
 * {@code run_labels} gives exact control. The state machine must not use the patterns, because they differ between
 * releases.
 */
public final class KeyPatterns {
    private static final String RANDOM_CHAR = "[b-df-hj-np-tv-z0-9]";

    /** Matches a CronJob pod name. The random suffix is optional, because an indexed pod's host name has none. */
    private static final Pattern CRON_JOB_POD = Pattern.compile("(.+)-([2-9]\\d{7})(?=-)(-\\d{1,4})?(-[a-z0-9]{5})?");

    /**
     * The length at which Kubernetes cuts a pod's name before its random suffix, whose dash and some digits then go.
     */
    private static final int CUT_LENGTH = 63;

    private static final Pattern CUT_CRON_JOB_POD =
            Pattern.compile("(.{43,52})-([2-9]\\d{0,7}|(?=-))(?:(-\\d{1,4})-|(?<=\\d{5}))" + RANDOM_CHAR + "{5}");

    private static final Pattern JOB_POD = Pattern.compile("(.+?)(?:-|(?<=.{58}))" + RANDOM_CHAR + "{5}");

    /** Matches a Job that is named after the Unix time, which only looks like the hash in a Deployment's pods. */
    private static final Pattern UNIX_TIME = Pattern.compile(".+-1\\d{9}");

    private static final Pattern DEPLOYMENT_POD =
            Pattern.compile("(.+)-(" + RANDOM_CHAR + "{8,10}|[0-9a-f]{8,10})-" + RANDOM_CHAR + "{5}");

    /**
     * Matches any pod name with a random suffix. Applied only to labels whose name contains "pod", because hosts such
     * as {@code db-pgsql} also match.
     */
    private static final Pattern OTHER_POD = Pattern.compile("(.+)-" + RANDOM_CHAR + "{5}");

    /** Matches a Docker ID or UUID. */
    private static final Pattern CONTAINER_ID =
            Pattern.compile("(?!\\d+$)[0-9a-f]{12}|[0-9a-f]{64}|\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}");

    /** Matches the name of a build label. Schedulers use a plain {@code job_id} for fixed names. */
    private static final Pattern BUILD_LABEL = Pattern.compile(
            "run|build|pipeline|(\\w+_)?(run|build|pipeline)_?(id|iid|number)|ci_(run|build)|ci_job_?(id|number)");

    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');

    private static final Set<String> NODE_LABELS = Set.of("node", "node_name", "k8s_node_name");
    /**
     * Every pod name that is not cut ends in a dash and at most five characters, which spares most values the patterns.
     */
    private static final int SUFFIX_LENGTH_MAX = 6;

    private static final int LENGTH_MIN = 12;
    private static final int LENGTH_MAX = 253;

    private KeyPatterns() {}

    /** Returns the key of the check that automatic grouping assigns a group to when {@code run_labels} is not set. */
    public static GroupingKey toCheckKey(GroupingKey key) {
        List<Label> labels = null;
        boolean hasPod = false;
        for (int i = 0; i < key.labels().size(); i++) {
            Label label = key.labels().get(i);
            String masked = isBuildNumber(label) ? "*" : maskPodName(label);
            if (!masked.equals(label.value())) {
                labels = labels == null ? new ArrayList<>(key.labels()) : labels;
                labels.set(i, new Label(label.name(), masked));
                // DaemonSet pods keep their node label, because nothing else distinguishes them.
                hasPod |= key.labels().size() > 2
                        && (isCronJobPod(label)
                                || DEPLOYMENT_POD.matcher(label.value()).matches());
            }
        }
        return labels == null ? key : withoutLabels(GroupingKey.of(labels), hasPod ? NODE_LABELS : Set.of());
    }

    public static GroupingKey withoutLabels(GroupingKey key, Collection<String> names) {
        List<Label> remaining = new ArrayList<>(key.labels());
        return remaining.removeIf(label -> names.contains(label.name())) ? GroupingKey.of(remaining) : key;
    }

    /** Returns a key without a pod's name and node, which both change from run to run. */
    public static GroupingKey withoutPod(GroupingKey key, String podLabel) {
        return withoutLabels(withoutLabels(key, List.of(podLabel)), NODE_LABELS);
    }

    public static boolean isCronJobPod(Label label) {
        return matchCronJobPod(label).isPresent();
    }

    /** Returns a match whose groups are the CronJob's name, the scheduled time, and the index if there is one. */
    private static Optional<Matcher> matchCronJobPod(Label label) {
        int length = label.value().length();
        if (length < LENGTH_MIN || length > LENGTH_MAX || label.name().equals(GroupingKey.JOB)) {
            return Optional.empty();
        }
        return Optional.of(CRON_JOB_POD.matcher(label.value()))
                .filter(matcher -> matcher.matches()
                        || (length == CUT_LENGTH
                                && matcher.usePattern(CUT_CRON_JOB_POD).matches()));
    }

    /** Returns the name of the Job that would have given its pod this name. Many host names match too. */
    public static Optional<String> findJobOfPod(Label label) {
        String value = label.value();
        Matcher pod =
                JOB_POD.matcher(value.length() > CUT_LENGTH || label.name().equals(GroupingKey.JOB) ? "" : value);
        return pod.matches()
                        && (!DEPLOYMENT_POD.matcher(value).matches()
                                || UNIX_TIME.matcher(pod.group(1)).matches())
                ? Optional.of(pod.group(1))
                : Optional.empty();
    }

    /** Returns an OTLP process's host name, without the part that changes with each pod or container. */
    public static String maskHostName(String host) {
        return CONTAINER_ID.matcher(host).matches() ? "*" : maskPodName(new Label("host", host));
    }

    private static String maskPodName(Label label) {
        String value = label.value();
        boolean isPodLabel = label.name().contains("pod");
        if ((value.length() < LENGTH_MIN && !isPodLabel)
                || value.length() > LENGTH_MAX
                || (value.indexOf('-', value.length() - SUFFIX_LENGTH_MAX) < 0 && value.length() != CUT_LENGTH)
                || label.name().equals(GroupingKey.JOB)) {
            return value;
        }
        Optional<Matcher> cronJob = matchCronJobPod(label);
        if (cronJob.isPresent()) {
            return cronJob.get().group(1) + "-*"
                    + Objects.toString(cronJob.get().group(3), "");
        }
        Matcher matcher = DEPLOYMENT_POD.matcher(value);
        if (matcher.matches() || (isPodLabel && matcher.usePattern(OTHER_POD).matches())) {
            return matcher.group(1) + "-*";
        }
        return value;
    }

    /**
     * Returns the build number or scheduled time in a grouping key, or an empty string if there is neither. All shards
     * and retries of a run share this value.
     */
    public static String extractBuildNumber(GroupingKey key) {
        StringBuilder numbers = new StringBuilder();
        for (Label label : key.labels()) {
            // A name that Kubernetes has cut lacks digits, so its number would be the same for several runs.
            Matcher pod = CRON_JOB_POD.matcher(label.value().length() > LENGTH_MAX ? "" : label.value());
            if (isBuildNumber(label)) {
                numbers.append(label.value());
            } else if (pod.matches()) {
                numbers.append(pod.group(2));
            }
        }
        return numbers.toString();
    }

    private static boolean isBuildNumber(Label label) {
        return label.name().length() + label.value().length() <= LENGTH_MAX
                && !label.value().isEmpty()
                && DIGITS.matchesAllOf(label.value())
                && BUILD_LABEL.matcher(label.name()).matches();
    }
}
