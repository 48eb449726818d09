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
 * @param isDiscovered true if service discovery may add more targets
 * @param halves the values of the {@code collect[]} parameter
 * @param interval the scrape interval, or empty if it is invalid
 * @param login the {@code basic_auth} section, or empty if the job has none
 */
record ScrapeJob(
        String name,
        List<String> targets,
        boolean isDiscovered,
        List<String> halves,
        boolean isHonoringLabels,
        Optional<Duration> interval,
        boolean usesTls,
        boolean hasCertificate,
        Optional<Login> login) {
    private static final String PUSHED = "pushed";
    private static final String NODE = "node";
    private static final String INTERVAL = "scrape_interval";

    /** Prometheus's default scrape interval. */
    private static final String INTERVAL_BY_DEFAULT = "1m";

    /**
     * The {@code basic_auth} section of a scrape job.
     *
     * @param user the user name, or empty if Prometheus reads it from a file or a secret manager
     */
    record Login(Optional<String> user, boolean hasPassword) {}

    /** Returns all scrape jobs in a parsed Prometheus configuration. */
    static List<ScrapeJob> all(Map<?, ?> file) {
        String interval = INTERVAL_BY_DEFAULT;
        if (file.get("global") instanceof Map<?, ?> global && global.get(INTERVAL) != null) {
            interval = String.valueOf(global.get(INTERVAL));
        }
        List<ScrapeJob> jobs = new ArrayList<>();
        for (Object each : list(file.get("scrape_configs"))) {
            if (each instanceof Map<?, ?> job) {
                jobs.add(of(job, interval));
            }
        }
        return jobs;
    }

    boolean takesPushed() {
        return halves.isEmpty() || halves.contains(PUSHED);
    }

    boolean takesNodes() {
        return halves.isEmpty() || halves.contains(NODE);
    }

    boolean takesAll() {
        return takesPushed() && takesNodes();
    }

    List<String> unknownHalves() {
        return halves.stream()
                .filter(half -> !half.equals(PUSHED) && !half.equals(NODE))
                .toList();
    }

    private static ScrapeJob of(Map<?, ?> job, String interval) {
        List<String> targets = new ArrayList<>();
        for (Object each : list(job.get("static_configs"))) {
            if (each instanceof Map<?, ?> config) {
                list(config.get("targets")).forEach(target -> targets.add(String.valueOf(target)));
            }
        }
        List<String> halves = new ArrayList<>();
        if (job.get("params") instanceof Map<?, ?> parameters) {
            list(parameters.get("collect[]")).forEach(half -> halves.add(String.valueOf(half)));
        }
        return new ScrapeJob(
                String.valueOf(job.get("job_name")),
                targets,
                job.keySet().stream().anyMatch(key -> String.valueOf(key).endsWith("_sd_configs")),
                halves,
                Boolean.TRUE.equals(job.get("honor_labels")),
                Quantities.duration(String.valueOf(job.containsKey(INTERVAL) ? job.get(INTERVAL) : interval)),
                "https".equals(job.get("scheme")),
                job.get("tls_config") instanceof Map<?, ?> tls && hasSecret(tls, "cert"),
                job.get("basic_auth") instanceof Map<?, ?> section ? Optional.of(login(section)) : Optional.empty());
    }

    private static Login login(Map<?, ?> section) {
        String user = text(section, "username");
        return new Login(
                user.isEmpty() && hasSecret(section, "username") ? Optional.empty() : Optional.of(user),
                hasSecret(section, "password"));
    }

    /**
     * Returns true if the section sets the key in any form that Prometheus accepts: inline, as a file, or as a secret
     * manager reference.
     */
    private static boolean hasSecret(Map<?, ?> section, String key) {
        return Stream.of(key, key + "_file", key + "_ref")
                .anyMatch(each -> !text(section, each).isEmpty());
    }

    private static String text(Map<?, ?> section, String key) {
        return Objects.toString(section.get(key), "");
    }

    private static List<?> list(@Nullable Object value) {
        return value instanceof List<?> list ? list : List.of();
    }
}
