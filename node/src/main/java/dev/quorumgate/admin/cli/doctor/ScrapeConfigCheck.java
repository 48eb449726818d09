package dev.quorumgate.admin.cli.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Checks a Prometheus configuration for common errors. Pushed series must keep their labels, come from a single target,
 * and be scraped often enough. Node metrics must be scraped from each node directly. Each scrape job must be
 * authorized.
 */
public final class ScrapeConfigCheck {
    static final String CHECK = "scrape config";
    private static final String DEFAULT_PORT = "9091";

    /** After this time without a sample, Prometheus treats a series as stale. */
    private static final Duration STALE = Duration.ofMinutes(5);

    private static final String TWO_JOBS =
            "use two jobs: one on the load balancer with params: {\"collect[]\": [pushed]}"
                    + " and honor_labels: true, and one on every node with params: {\"collect[]\": [node]}";

    private final Cluster cluster;
    private final ScrapeAuthCheck access;
    private final Findings findings;

    /**
     * The cluster that Prometheus is expected to scrape.
     *
     * @param hosts the hosts in the members' Raft addresses
     * @param size the number of members, or 1 if no node responds
     * @param jobs the names of the scrape jobs to check, or an empty list to detect them
     */
    public record Cluster(Set<String> hosts, int size, List<String> jobs) {
        public Cluster {
            hosts = Set.copyOf(hosts);
            jobs = List.copyOf(jobs);
        }
    }

    private ScrapeConfigCheck(Cluster cluster, ScrapeAuthCheck access, Findings findings) {
        this.access = access;
        this.cluster = cluster;
        this.findings = findings;
    }

    /** Checks the YAML content of a Prometheus configuration file. */
    static void run(String text, Cluster cluster, ScrapeAuthCheck access, Findings findings) {
        new ScrapeConfigCheck(cluster, access, findings).check(text);
    }

    private void check(String text) {
        Object file;
        try {
            file = new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
        } catch (YAMLException e) {
            findings.error(CHECK, "file", "it is not valid YAML: " + describe(e), "promtool check config FILE");
            return;
        }
        List<ScrapeJob> jobs = file instanceof Map<?, ?> map
                ? ScrapeJob.all(map).stream().filter(this::isOurs).toList()
                : List.of();
        if (jobs.isEmpty()) {
            findings.error(
                    CHECK,
                    "file",
                    "no job in it seems to scrape this cluster",
                    "--scrape-job=NAME selects the job to check; otherwise " + TWO_JOBS);
            return;
        }
        int before = findings.size();
        jobs.forEach(this::check);
        checkTogether(jobs);
        findings.okUnlessMoreThan(
                before,
                CHECK,
                "jobs " + jobs.stream().map(ScrapeJob::name).collect(Collectors.joining(", ")),
                "no common error found");
    }

    /** Describes a YAML error without its source excerpt, which may contain passwords. */
    private static String describe(YAMLException failure) {
        return failure instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                ? "line " + (marked.getProblemMark().getLine() + 1) + ": " + marked.getProblem()
                : failure.getClass().getSimpleName();
    }

    private boolean isOurs(ScrapeJob job) {
        if (!cluster.jobs().isEmpty()) {
            return cluster.jobs().contains(job.name());
        }
        String name = job.name().toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
        return name.contains("quorumgate")
                || name.contains("pushgateway")
                || !job.halves().isEmpty()
                || job.targets().stream()
                        .anyMatch(target -> cluster.hosts().contains(Host.of(target))
                                && Host.port(target).equals(DEFAULT_PORT));
    }

    private void check(ScrapeJob job) {
        String where = "job " + job.name();
        if (!job.unknownHalves().isEmpty()) {
            findings.error(
                    CHECK, where, "collect[]=" + job.unknownHalves().get(0) + " returns 400", "use pushed or node");
        }
        access.check(job, where, findings);
        if (job.takesPushed()) {
            checkPushed(job, where);
        }
        if (cluster.size() > 1 && job.takesAll() && job.targets().size() == 1) {
            findings.error(
                    CHECK,
                    where,
                    "it has one target. If the target is a node, the other nodes are not scraped. If it is a load balancer,"
                            + " the nodes' own counters come from a different node each time, and seem to be reset",
                    TWO_JOBS);
        } else if (job.takesNodes() && !job.isDiscovered() && job.targets().size() < cluster.size()) {
            findings.warning(
                    CHECK,
                    where,
                    "it scrapes " + job.targets().size() + " of " + cluster.size() + " nodes",
                    "list every node in the job with collect[]=node");
        }
    }

    private void checkPushed(ScrapeJob job, String where) {
        if (!job.isHonoringLabels()) {
            findings.error(
                    CHECK,
                    where,
                    "without honor_labels, the job and instance labels of pushed series become exported_job and exported_instance",
                    "honor_labels: true");
        }
        if (job.targets().size() > 1) {
            findings.error(
                    CHECK,
                    where,
                    "each pushed series is scraped from " + job.targets().size()
                            + " targets: samples conflict, and stop for a while when one target fails",
                    TWO_JOBS);
        } else if (job.isDiscovered() && cluster.size() > 1) {
            findings.warning(
                    CHECK,
                    where,
                    "it uses service discovery; if that finds the nodes, each pushed series is scraped from "
                            + "several of them",
                    TWO_JOBS);
        }
        job.interval().ifPresent(interval -> checkInterval(interval, where));
    }

    private void checkInterval(Duration interval, String where) {
        if (interval.compareTo(STALE) >= 0) {
            findings.error(
                    CHECK,
                    where,
                    "scraped every " + interval.toSeconds()
                            + " s: Prometheus marks a series as stale after 300 s without a sample",
                    "scrape_interval: 1m, even if jobs push rarely");
        } else if (interval.multipliedBy(2).compareTo(STALE) >= 0) {
            findings.warning(
                    CHECK,
                    where,
                    "scraped every " + interval.toSeconds() + " s: one failed scrape leaves a gap",
                    "scrape_interval: 1m, even if jobs push rarely");
        }
    }

    private void checkTogether(List<ScrapeJob> jobs) {
        List<String> pushed = jobs.stream()
                .filter(ScrapeJob::takesPushed)
                .map(ScrapeJob::name)
                .toList();
        if (pushed.size() > 1) {
            findings.error(
                    CHECK,
                    "jobs " + String.join(", ", pushed),
                    "each pushed series is scraped by several jobs, and with honor_labels their samples conflict",
                    TWO_JOBS);
        } else if (pushed.isEmpty()) {
            findings.error(CHECK, "file", "no job scrapes the pushed series", TWO_JOBS);
        }
        if (jobs.stream().noneMatch(ScrapeJob::takesNodes)) {
            findings.warning(
                    CHECK,
                    "file",
                    "no job scrapes the nodes' own metrics, which the alerts need",
                    "add a job on every node with params: {\"collect[]\": [node]}");
        }
    }
}
