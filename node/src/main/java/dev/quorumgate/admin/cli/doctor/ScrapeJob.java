package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.common.text.Quantities;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a Prometheus scrape job that {@code doctor} checks.
 *
 * @param targets the targets in {@code static_configs}
 * @param usesDiscovery true if service discovery may add more targets
 * @param collectValues the values of the {@code collect[]} parameter
 * @param interval the scrape interval, or empty if it is invalid
 * @param basicAuth the {@code basic_auth} section, or empty if the job has none
 */
record ScrapeJob(
        String name,
        List<String> targets,
        boolean usesDiscovery,
        List<String> collectValues,
        boolean honorsLabels,
        Optional<Duration> interval,
        boolean usesTls,
        boolean hasCertificate,
        Optional<BasicAuth> basicAuth) {
    private static final String PUSHED = "pushed";
    private static final String NODE = "node";
    private static final String INTERVAL_KEY = "scrape_interval";

    /** Prometheus's default scrape interval. */
    private static final String DEFAULT_INTERVAL = "1m";

    /**
     * The {@code basic_auth} section of a scrape job.
     *
     * @param user the user name, or empty if Prometheus reads it from a file or a secret manager
     */
    record BasicAuth(Optional<String> user, boolean hasPassword) {}

    /** Returns all scrape jobs in a parsed Prometheus configuration. */
    static List<ScrapeJob> parseAll(Map<?, ?> config) {
        String interval = DEFAULT_INTERVAL;
        if (config.get("global") instanceof Map<?, ?> global && global.get(INTERVAL_KEY) != null) {
            interval = String.valueOf(global.get(INTERVAL_KEY));
        }
        List<ScrapeJob> jobs = new ArrayList<>();
        for (Object item : listOrEmpty(config.get("scrape_configs"))) {
            if (item instanceof Map<?, ?> job) {
                jobs.add(parse(job, interval));
            }
        }
        return jobs;
    }

    boolean scrapesPushedMetrics() {
        return collectValues.isEmpty() || collectValues.contains(PUSHED);
    }

    boolean scrapesNodeMetrics() {
        return collectValues.isEmpty() || collectValues.contains(NODE);
    }

    boolean scrapesAllMetrics() {
        return scrapesPushedMetrics() && scrapesNodeMetrics();
    }

    List<String> unknownCollectValues() {
        return collectValues.stream()
                .filter(value -> !value.equals(PUSHED) && !value.equals(NODE))
                .toList();
    }

    private static ScrapeJob parse(Map<?, ?> job, String defaultInterval) {
        List<String> targets = new ArrayList<>();
        for (Object item : listOrEmpty(job.get("static_configs"))) {
            if (item instanceof Map<?, ?> config) {
                listOrEmpty(config.get("targets")).forEach(target -> targets.add(String.valueOf(target)));
            }
        }
        List<String> collectValues = new ArrayList<>();
        if (job.get("params") instanceof Map<?, ?> parameters) {
            listOrEmpty(parameters.get("collect[]")).forEach(value -> collectValues.add(String.valueOf(value)));
        }
        return new ScrapeJob(
                String.valueOf(job.get("job_name")),
                targets,
                job.keySet().stream().anyMatch(key -> String.valueOf(key).endsWith("_sd_configs")),
                collectValues,
                Boolean.TRUE.equals(job.get("honor_labels")),
                Quantities.parseDuration(
                        String.valueOf(job.containsKey(INTERVAL_KEY) ? job.get(INTERVAL_KEY) : defaultInterval)),
                "https".equals(job.get("scheme")),
                job.get("tls_config") instanceof Map<?, ?> tls && hasSecret(tls, "cert"),
                job.get("basic_auth") instanceof Map<?, ?> section
                        ? Optional.of(parseBasicAuth(section))
                        : Optional.empty());
    }

    private static BasicAuth parseBasicAuth(Map<?, ?> section) {
        String user = stringOrEmpty(section, "username");
        return new BasicAuth(
                user.isEmpty() && hasSecret(section, "username") ? Optional.empty() : Optional.of(user),
                hasSecret(section, "password"));
    }

    /**
     * Returns true if the section sets the key in any form that Prometheus accepts: inline, as a file, or as a secret
     * manager reference.
     */
    private static boolean hasSecret(Map<?, ?> section, String key) {
        return Stream.of(key, key + "_file", key + "_ref")
                .anyMatch(each -> !stringOrEmpty(section, each).isEmpty());
    }

    private static String stringOrEmpty(Map<?, ?> section, String key) {
        return Objects.toString(section.get(key), "");
    }

    private static List<?> listOrEmpty(@Nullable Object value) {
        return value instanceof List<?> list ? list : List.of();
    }
}
