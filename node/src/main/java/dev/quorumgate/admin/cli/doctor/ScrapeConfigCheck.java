package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.common.yaml.BoundedYamlParser;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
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

    // Prometheus configurations can be much larger than our own files.
    private static final int VALUES_MAX = 500_000;
    private static final int REPEATED_SIZE_MAX = 8 << 20;

    /** After this time without a sample, Prometheus treats a series as stale. */
    private static final Duration STALENESS_PERIOD = Duration.ofMinutes(5);

    private static final String TWO_JOBS_ADVICE =
            "use two jobs: one on the load balancer with params: {\"collect[]\": [pushed]}"
                    + " and honor_labels: true, and one on every node with params: {\"collect[]\": [node]}";

    private final ScrapedCluster cluster;
    private final ScrapeAuthCheck authCheck;
    private final Findings findings;

    /**
     * The cluster that Prometheus is expected to scrape.
     *
     * @param hosts the hosts in the members' Raft addresses
     * @param size the number of members, or 1 if no node responds
     * @param jobs the names of the scrape jobs to check, or an empty list to detect them
     */
    public record ScrapedCluster(Set<String> hosts, int size, List<String> jobs) {
        public ScrapedCluster {
            hosts = Set.copyOf(hosts);
            jobs = List.copyOf(jobs);
        }
    }

    private ScrapeConfigCheck(ScrapedCluster cluster, ScrapeAuthCheck authCheck, Findings findings) {
        this.authCheck = authCheck;
        this.cluster = cluster;
        this.findings = findings;
    }

    /** Checks the YAML content of a Prometheus configuration file. */
    static void run(String yaml, ScrapedCluster cluster, ScrapeAuthCheck authCheck, Findings findings) {
        new ScrapeConfigCheck(cluster, authCheck, findings).checkConfig(yaml);
    }

    private void checkConfig(String yaml) {
        Object config;
        try {
            LoaderOptions options = new LoaderOptions();
            SafeConstructor constructor = new SafeConstructor(options);
            constructor.setComposer(BoundedYamlParser.newComposer(
                    yaml, options, new BoundedYamlParser.Budget(VALUES_MAX, REPEATED_SIZE_MAX)));
            config = constructor.getSingleData(Object.class);
        } catch (YAMLException e) {
            findings.addError(
                    CHECK, "file", "it is not valid YAML: " + describeYamlError(e), "promtool check config FILE");
            return;
        }
        List<ScrapeJob> jobs = config instanceof Map<?, ?> map
                ? ScrapeJob.parseAll(map).stream()
                        .filter(this::scrapesThisCluster)
                        .toList()
                : List.of();
        if (jobs.isEmpty()) {
            findings.addError(
                    CHECK,
                    "file",
                    "no job in it seems to scrape this cluster",
                    "--scrape-job=NAME selects the job to check; otherwise " + TWO_JOBS_ADVICE);
            return;
        }
        int sizeBefore = findings.size();
        jobs.forEach(this::checkJob);
        checkOverlapAndCoverage(jobs);
        findings.addOkIfNoNewFindings(
                sizeBefore,
                CHECK,
                "jobs " + jobs.stream().map(ScrapeJob::name).collect(Collectors.joining(", ")),
                "no common error found");
    }

    /** Describes a YAML error without its source excerpt, which may contain passwords. */
    private static String describeYamlError(YAMLException failure) {
        return failure instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                ? "line " + (marked.getProblemMark().getLine() + 1) + ": " + marked.getProblem()
                : failure.getClass().getSimpleName();
    }

    private boolean scrapesThisCluster(ScrapeJob job) {
        if (!cluster.jobs().isEmpty()) {
            return cluster.jobs().contains(job.name());
        }
        String name = job.name().toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
        return name.contains("quorumgate")
                || name.contains("pushgateway")
                || !job.collectValues().isEmpty()
                || job.targets().stream()
                        .anyMatch(target -> cluster.hosts().contains(HostPorts.hostOf(target))
                                && HostPorts.portOf(target).equals(DEFAULT_PORT));
    }

    private void checkJob(ScrapeJob job) {
        String location = "job " + job.name();
        if (!job.unknownCollectValues().isEmpty()) {
            findings.addError(
                    CHECK,
                    location,
                    "collect[]=" + job.unknownCollectValues().get(0) + " returns 400",
                    "use pushed or node");
        }
        authCheck.checkJob(job, location, findings);
        if (job.scrapesPushedMetrics()) {
            checkPushedMetricsJob(job, location);
        }
        if (cluster.size() > 1 && job.scrapesAllMetrics() && job.targets().size() == 1) {
            findings.addError(
                    CHECK,
                    location,
                    "it has one target. If the target is a node, the other nodes are not scraped. If it is a load balancer,"
                            + " the nodes' own counters come from a different node each time, and seem to be reset",
                    TWO_JOBS_ADVICE);
        } else if (job.scrapesNodeMetrics()
                && !job.usesDiscovery()
                && job.targets().size() < cluster.size()) {
            findings.addWarning(
                    CHECK,
                    location,
                    "it scrapes " + job.targets().size() + " of " + cluster.size() + " nodes",
                    "list every node in the job with collect[]=node");
        }
    }

    private void checkPushedMetricsJob(ScrapeJob job, String location) {
        if (!job.honorsLabels()) {
            findings.addError(
                    CHECK,
                    location,
                    "without honor_labels, the job and instance labels of pushed series become exported_job and exported_instance",
                    "honor_labels: true");
        }
        if (job.targets().size() > 1) {
            findings.addError(
                    CHECK,
                    location,
                    "each pushed series is scraped from " + job.targets().size()
                            + " targets: samples conflict, and stop for a while when one target fails",
                    TWO_JOBS_ADVICE);
        } else if (job.usesDiscovery() && cluster.size() > 1) {
            findings.addWarning(
                    CHECK,
                    location,
                    "it uses service discovery; if that finds the nodes, each pushed series is scraped from "
                            + "several of them",
                    TWO_JOBS_ADVICE);
        }
        job.interval().ifPresent(interval -> checkInterval(interval, location));
    }

    private void checkInterval(Duration interval, String location) {
        if (interval.compareTo(STALENESS_PERIOD) >= 0) {
            findings.addError(
                    CHECK,
                    location,
                    "scraped every " + interval.toSeconds()
                            + " s: Prometheus marks a series as stale after 300 s without a sample",
                    "scrape_interval: 1m, even if jobs push rarely");
        } else if (interval.multipliedBy(2).compareTo(STALENESS_PERIOD) >= 0) {
            findings.addWarning(
                    CHECK,
                    location,
                    "scraped every " + interval.toSeconds() + " s: one failed scrape leaves a gap",
                    "scrape_interval: 1m, even if jobs push rarely");
        }
    }

    private void checkOverlapAndCoverage(List<ScrapeJob> jobs) {
        List<String> pushedMetricsJobs = jobs.stream()
                .filter(ScrapeJob::scrapesPushedMetrics)
                .map(ScrapeJob::name)
                .toList();
        if (pushedMetricsJobs.size() > 1) {
            findings.addError(
                    CHECK,
                    "jobs " + String.join(", ", pushedMetricsJobs),
                    "each pushed series is scraped by several jobs, and with honor_labels their samples conflict",
                    TWO_JOBS_ADVICE);
        } else if (pushedMetricsJobs.isEmpty()) {
            findings.addError(CHECK, "file", "no job scrapes the pushed series", TWO_JOBS_ADVICE);
        }
        if (jobs.stream().noneMatch(ScrapeJob::scrapesNodeMetrics)) {
            findings.addWarning(
                    CHECK,
                    "file",
                    "no job scrapes the nodes' own metrics, which the alerts need",
                    "add a job on every node with params: {\"collect[]\": [node]}");
        }
    }
}
