package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.random.Chance;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates CLI commands with random rules files. No TTL or schedule in these rules becomes due during an action
 * sequence.
 */
final class RandomRules {
    private final Chance chance;

    RandomRules(Chance chance) {
        this.chance = chance;
    }

    Action next(String job, String command) {
        StringBuilder file = new StringBuilder(chance.of("", "# of the team\n", "---\n")).append("rules:\n");
        int rules = 1 + chance.below(2);
        for (int i = 0; i < rules; i++) {
            String match =
                    chance.of("{job=\"JOB\"}", "job=\"JOB\"", "{job=~\"JOB|other\"}", "{job=\"JOB\",instance!=\"\"}");
            file.append("  - match: '").append(match.replace("JOB", job)).append("'\n");
            List<String> settings = new ArrayList<>(settings());
            for (int left = 1 + chance.below(3); left > 0; left--) {
                file.append(settings.remove(chance.below(settings.size())).indent(4));
            }
            if (chance.oneIn(8)) {
                file.append(laterSetting().indent(4));
            }
        }
        if (chance.oneIn(6)) {
            file.append("access:\n  - {user: '*', may: [admin]}\n")
                    .append("  - {user: '*', match: '{zone=\"eu\"}', may: [push, delete, scrape]}\n");
        }
        return new Action.Command(Kind.RULE_FILE, "rules " + command + " FILE", file.toString());
    }

    Action forTotals(String job) {
        return new Action.Command(
                Kind.RULE_FILE,
                "rules apply FILE",
                "rules: [{match: 'job=\"%s\"', aggregate: true, gauges: %s}]"
                        .formatted(job, chance.of("sum", "sum", "max", "min")));
    }

    private List<String> settings() {
        String cron =
                chance.of("0 3 * * *", "*/15 * * * *", "0 6 * * MON-FRI", "5,35 1-4 1 jan *", "0 0 * * 7", "@daily");
        return List.of(
                "expire_after: "
                        + chance.of("never", duration(), duration() + "\nkeep_push_time: " + chance.of("0s", "30d")),
                "expire_series_after: " + chance.of("never", duration()),
                chance.of(
                        "schedule: '" + cron + "'" + chance.of("", "\ntimezone: Europe/Berlin"),
                        "expected_every: " + chance.of("never", duration())),
                "grace: " + duration(),
                "each_group: " + chance.of("true", "false"),
                "failed_when: " + chance.of("'rows == 0'", "['rows < 1e3', 'views_total >= 2']", "[]"),
                chance.of("max_groups: ", "max_series: ") + chance.of("1", "5", "100000"),
                "aggregate: true"
                        + chance.of("", "\ngauges: " + chance.of("last", "sum", "max", "min", "{rows: max, '*': sum}"))
                        + chance.of("", "\ndrop_labels: [instance]", "\ndrop_labels: [page, session]"),
                "resource_labels: " + chance.of("host.name", "[host.name, service.instance.id]"));
    }

    /** Returns a random rule setting that the oldest compared build rejects. */
    private String laterSetting() {
        return chance.of(
                "max_duration: 2h",
                "last_success: done_seconds",
                "fail_after: 2",
                "labels: {team: data}",
                "levels: ['sent_*']");
    }

    private String duration() {
        return chance.of("900s", "20m", "1h30m", "7d", "2w");
    }
}
