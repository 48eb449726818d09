package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host identity inferred from a group's grouping labels. Used only to replay log format 8.
 *
 * @param workloadKey the labels that do not identify the host, and that the workload's next container therefore shares
 * @param isGenerated true if a label value was generated for a single container or run
 * @param cronJob the name and index of the Kubernetes CronJob, or empty if the host is not a CronJob pod
 * @param scheduledTime the CronJob pod's scheduled time, which its retries share
 */
record LogFormat8HostIdentity(GroupingKey workloadKey, boolean isGenerated, String cronJob, String scheduledTime) {
    private static final Set<String> LABELS = Set.of(
            "instance",
            "host",
            "hostname",
            "host_name",
            "pod",
            "pod_name",
            "k8s_pod_name",
            "container_id",
            "run",
            "run_id",
            "build",
            "build_id",
            "pid");

    /** Matches a Docker container ID, a UUID, or a pod name suffix, which has no vowels. */
    private static final Pattern GENERATED = Pattern.compile("[0-9a-f]{12}|-[bcdfghj-np-tv-xz24-9]{5}$");

    private static final Pattern CRON_POD = Pattern.compile("(.+)-([2-9]\\d{7})(-\\d+|)-[a-z0-9]{5}");
    private static final int LENGTH_MAX = 253;

    boolean hasSameWorkload(LogFormat8HostIdentity other) {
        return workloadKey.equals(other.workloadKey) && cronJob.equals(other.cronJob);
    }

    static LogFormat8HostIdentity of(GroupingKey key) {
        List<Label> workloadLabels = new ArrayList<>();
        boolean isGenerated = false;
        String cronJob = "";
        String scheduledTime = "";
        for (Label label : key.labels()) {
            String value =
                    label.name().equals(GroupingKey.JOB) || label.value().length() > LENGTH_MAX ? "" : label.value();
            Matcher pod = CRON_POD.matcher(value);
            if (pod.matches()) {
                cronJob = pod.group(1) + pod.group(3);
                scheduledTime = pod.group(2);
                isGenerated = true;
            } else if (LABELS.contains(label.name())) {
                isGenerated |= GENERATED.matcher(value).find();
            } else {
                workloadLabels.add(label);
            }
        }
        // Each pod may be scheduled on a different Kubernetes node.
        boolean hasPod = !cronJob.isEmpty();
        workloadLabels.removeIf(
                label -> hasPod && (label.name().equals("node") || label.name().equals("node_name")));
        return new LogFormat8HostIdentity(GroupingKey.of(workloadLabels), isGenerated, cronJob, scheduledTime);
    }
}
