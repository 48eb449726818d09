package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.random.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates CLI commands with random rules files. No TTL or schedule in these rules becomes due during an action
 * sequence.
 */
final class RandomRules {
    private final SeededRandom random;

    RandomRules(SeededRandom random) {
        this.random = random;
    }

    Action next(String job, String command) {
        StringBuilder file = new StringBuilder(random.pick("", "# of the team\n", "---\n")).append("rules:\n");
        int rules = 1 + random.nextInt(2);
        for (int i = 0; i < rules; i++) {
            String match =
                    random.pick("{job=\"JOB\"}", "job=\"JOB\"", "{job=~\"JOB|other\"}", "{job=\"JOB\",instance!=\"\"}");
            file.append("  - match: '").append(match.replace("JOB", job)).append("'\n");
            List<String> settings = new ArrayList<>(randomSettings());
            for (int remaining = 1 + random.nextInt(3); remaining > 0; remaining--) {
                file.append(settings.remove(random.nextInt(settings.size())).indent(4));
            }
            if (random.oneIn(8)) {
                file.append(randomNewerSetting().indent(4));
            }
        }
        if (random.oneIn(6)) {
            file.append("access:\n  - {user: '*', may: [admin]}\n")
                    .append("  - {user: '*', match: '{zone=\"eu\"}', may: [push, delete, scrape]}\n");
        }
        return new Action.Command(ActionKind.RULE_FILE, "rules " + command + " FILE", file.toString());
    }

    Action aggregationRuleCommand(String job) {
        return new Action.Command(
                ActionKind.RULE_FILE,
                "rules apply FILE",
                "rules: [{match: 'job=\"%s\"', aggregate: true, gauges: %s}]"
                        .formatted(job, random.pick("sum", "sum", "max", "min")));
    }

    private List<String> randomSettings() {
        String cron =
                random.pick("0 3 * * *", "*/15 * * * *", "0 6 * * MON-FRI", "5,35 1-4 1 jan *", "0 0 * * 7", "@daily");
        return List.of(
                "expire_after: "
                        + random.pick(
                                "never",
                                randomDuration(),
                                randomDuration() + "\nkeep_push_time: " + random.pick("0s", "30d")),
                "expire_series_after: " + random.pick("never", randomDuration()),
                random.pick(
                        "schedule: '" + cron + "'" + random.pick("", "\ntimezone: Europe/Berlin"),
                        "expected_every: " + random.pick("never", randomDuration())),
                "grace: " + randomDuration(),
                "each_group: true",
                "failed_when: " + random.pick("'rows == 0'", "['rows < 1e3', 'views_total >= 2']", "[]"),
                random.pick("max_groups: ", "max_series: ") + random.pick("1", "5", "100000"),
                "aggregate: true"
                        + random.pick(
                                "", "\ngauges: " + random.pick("last", "sum", "max", "min", "{rows: max, '*': sum}"))
                        + random.pick("", "\ndrop_labels: [instance]", "\ndrop_labels: [page, session]"),
                "resource_labels: " + random.pick("host.name", "[host.name, service.instance.id]"));
    }

    /** Returns a random rule setting that the oldest compared build rejects. */
    private String randomNewerSetting() {
        return random.pick(
                "max_duration: 2h",
                "last_success: done_seconds",
                "fail_after: 2",
                "labels: {team: data}",
                "levels: ['sent_*']");
    }

    private String randomDuration() {
        return random.pick("900s", "20m", "1h30m", "7d", "2w");
    }
}
