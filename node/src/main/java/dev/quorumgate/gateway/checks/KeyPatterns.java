package dev.quorumgate.gateway.checks;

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
 * Recognizes pod names, build IDs, dates and teams in grouping keys, for automatic grouping. Replacing generated values
 * with the wildcard {@code *} yields the check key, which identifies the check that a group belongs to.
 *
 * <p>The patterns are frozen, because any change fixes some jobs and breaks others, and {@code run_labels} gives exact
 * control. The state machine must not use the patterns, because they differ between past releases.
 */
public final class KeyPatterns {
    private static final String RANDOM_CHAR = "[b-df-hj-np-tv-z0-9]";

    /** Matches a CronJob pod name. The random suffix is optional, because an indexed pod's host name has none. */
    private static final Pattern CRON_JOB_POD = Pattern.compile("(.+)-([2-9]\\d{7})(?=-)(-\\d{1,4})?(-[a-z0-9]{5})?");

    private static final Pattern DEPLOYMENT_POD =
            Pattern.compile("(.+)-(" + RANDOM_CHAR + "{8,10}|[0-9a-f]{8,10})-" + RANDOM_CHAR + "{5}");

    /**
     * Matches any pod name with a random suffix. Applied only to labels whose name contains "pod", because hosts such
     * as {@code db-pgsql} also match.
     */
    private static final Pattern OTHER_POD = Pattern.compile("(.+)-" + RANDOM_CHAR + "{5}");

    /** Matches a Docker ID or UUID. Twelve decimal digits do not match, because they are more likely an account ID. */
    private static final Pattern GENERATED_ID =
            Pattern.compile("(?!\\d+$)[0-9a-f]{12}|[0-9a-f]{64}|\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}");

    /**
     * Matches a date, with an optional time and an optional name or Airflow run type as prefix. Values such as
     * {@code db-20240111} do not match, because they may be host names.
     */
    private static final Pattern DATE = Pattern.compile(
            "(?:(.+-)(?!\\d{8}$)|\\w+__)?20[2-9]\\d([-_]?)(0\\d|1[0-2])\\2[0-3]\\d([T_ ]\\d\\d[\\d:.+Z_-]*)?");

    /**
     * Matches a build ID label, formatted as {@code name=value}. Values such as {@code weekly} or {@code arm64}, and a
     * plain {@code job_id}, are fixed names and do not match.
     */
    private static final Pattern BUILD_ID = Pattern.compile(
            "(run|build|(\\w+_)?(run|build|pipeline)_?(id|iid|number)|ci_(run|build)|ci_job_?(id|number))="
                    + "(?!(?!run|build)[a-z]{2,}\\d{1,2}$|x86)\\D*\\d.*|pipeline=\\d+");

    private static final Pattern PREVIEW_ENVIRONMENT = Pattern.compile("(pr|mr|review|preview)[-_/\\d]");

    /**
     * Detects a label, formatted as {@code name=value}, that names something short-lived. Keys with such a label keep
     * their build IDs and dates. With wildcards, every idle CI agent, old version or deleted branch would become a
     * permanent check.
     */
    private static final Pattern SHORT_LIVED = Pattern.compile(
            "agent|runner|worker|executor|(version|commit|sha)=|(branch|^ref)=(?!(main|master)$)|=ci-\\d{1,3}$|="
                    + PREVIEW_ENVIRONMENT);

    private static final Set<String> SCOPE_LABELS =
            Set.of("team", "stage", "env", "environment", "deployment_environment", "deployment_environment_name");
    private static final Pattern BUILD_NUMBER = Pattern.compile("(run|build|pipeline)[-_]?\\d+|(ci-)?\\d{4,11}");
    private static final Set<String> NODE_LABELS = Set.of("node", "node_name", "k8s_node_name");
    private static final int LENGTH_MIN = 12;
    private static final int LENGTH_MAX = 253;

    private KeyPatterns() {}

    /** Returns the key of the check that automatic grouping assigns a group to when {@code run_labels} is not set. */
    public static GroupingKey toCheckKey(GroupingKey key) {
        List<Label> labels = null;
        boolean hasPod = false;
        for (int i = 0; i < key.labels().size(); i++) {
            Label label = key.labels().get(i);
            String masked = maskGeneratedName(label);
            String buildMasked = masked.equals(label.value()) ? maskBuildIdOrDate(label) : masked;
            if (!buildMasked.equals(masked) && key.labels().stream().noneMatch(KeyPatterns::isShortLived)) {
                masked = buildMasked;
            }
            if (!masked.equals(label.value())) {
                labels = labels == null ? new ArrayList<>(key.labels()) : labels;
                labels.set(i, new Label(label.name(), masked));
                // DaemonSet pods keep their node label, because nothing else distinguishes them.
                hasPod |= key.labels().size() > 2
                        && (CRON_JOB_POD.matcher(label.value()).matches()
                                || DEPLOYMENT_POD.matcher(label.value()).matches());
            }
        }
        return labels == null ? key : withoutLabels(GroupingKey.of(labels), hasPod ? NODE_LABELS : Set.of());
    }

    public static GroupingKey withoutLabels(GroupingKey key, Collection<String> names) {
        List<Label> remaining = new ArrayList<>(key.labels());
        return remaining.removeIf(label -> names.contains(label.name())) ? GroupingKey.of(remaining) : key;
    }

    /** Returns the label value, with any generated pod suffix, Docker ID or UUID replaced by {@code *}. */
    public static String maskGeneratedName(Label label) {
        String value = label.value();
        boolean isPodLabel = label.name().contains("pod");
        if ((value.length() < LENGTH_MIN && !isPodLabel)
                || value.length() > LENGTH_MAX
                || label.name().equals(GroupingKey.JOB)) {
            return value;
        }
        Matcher matcher = CRON_JOB_POD.matcher(value);
        if (matcher.matches()) {
            return matcher.group(1) + "-*" + Objects.toString(matcher.group(3), "");
        }
        if (matcher.usePattern(DEPLOYMENT_POD).matches()
                || (isPodLabel && matcher.usePattern(OTHER_POD).matches())) {
            return matcher.group(1) + "-*";
        }
        return matcher.usePattern(GENERATED_ID).matches() ? "*" : value;
    }

    /**
     * Returns the build number or scheduled time in a grouping key, or an empty string if there is neither. All shards
     * and retries of a run share this value.
     */
    public static String extractBuildNumber(GroupingKey key) {
        StringBuilder numbers = new StringBuilder();
        for (Label label : key.labels()) {
            Matcher pod = CRON_JOB_POD.matcher(label.value().length() > LENGTH_MAX ? "" : label.value());
            if (isBuildNumber(label)) {
                numbers.append(label.value());
            } else if (pod.matches()) {
                numbers.append(pod.group(2));
            }
        }
        return numbers.toString();
    }

    /** Returns the labels that name a team or an environment. */
    public static List<Label> teamAndEnvironmentLabels(GroupingKey key) {
        List<Label> scope = new ArrayList<>(key.labels());
        scope.removeIf(label -> !SCOPE_LABELS.contains(label.name())
                || PREVIEW_ENVIRONMENT.matcher(label.value()).lookingAt());
        return scope;
    }

    /** Returns the label value, with any build ID or date replaced by {@code *}. */
    private static String maskBuildIdOrDate(Label label) {
        if (isBuildId(label)) {
            return "*";
        }
        boolean mayBeDate =
                label.value().length() <= LENGTH_MAX && !label.name().equals(GroupingKey.JOB);
        Matcher date = DATE.matcher(mayBeDate ? label.value() : "");
        return date.matches() ? Objects.toString(date.group(1), "") + "*" : label.value();
    }

    /**
     * Returns a check key's labels without the build numbers, which are the labels that all builds of a CI pipeline
     * share. Returns empty if the key contains no build number.
     */
    public static Optional<List<Label>> findPipelineLabels(GroupingKey checkKey) {
        List<Label> remaining = new ArrayList<>(checkKey.labels());
        return remaining.removeIf(KeyPatterns::isBuildNumber) ? Optional.of(remaining) : Optional.empty();
    }

    private static boolean isBuildNumber(Label label) {
        return isBuildId(label)
                || (!label.name().equals(GroupingKey.JOB)
                        && BUILD_NUMBER.matcher(label.value()).matches());
    }

    private static boolean isShortLived(Label label) {
        return !label.name().equals(GroupingKey.JOB)
                && SHORT_LIVED.matcher(label.name() + "=" + label.value()).find();
    }

    private static boolean isBuildId(Label label) {
        return label.name().length() + label.value().length() <= LENGTH_MAX
                && BUILD_ID.matcher(label.name() + "=" + label.value()).matches();
    }
}
