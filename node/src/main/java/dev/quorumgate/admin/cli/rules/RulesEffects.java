package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the tables that show which groups a rules document matches and affects. */
final class RulesEffects {
    private RulesEffects() {}

    /**
     * Adds the tables of rules, schedules, effects and affected groups to the report.
     *
     * @param limit the maximum number of groups to list per effect
     * @param listsAllRules false to list only new and changed rules
     */
    static Report addTo(Report report, ApplyRulesReply reply, int limit, boolean listsAllRules) {
        int[] listed = IntStream.range(0, reply.getRulesCount())
                .filter(i -> listsAllRules || !reply.getRules(i).getUnchanged())
                .toArray();
        boolean hasFiles =
                reply.getRulesList().stream().anyMatch(rule -> !rule.getSource().isEmpty());
        Report.Section rules = report.addSection("rules")
                .addNumberColumn("rule")
                .addColumn("match")
                .addNumberColumn("groups")
                .addNumberColumn("max_groups")
                .addNumberColumn("series")
                .addNumberColumn("max_series");
        if (hasFiles) {
            rules.addColumn("source");
        }
        for (int i : listed) {
            ApplyRulesReply.Match rule = reply.getRules(i);
            List<Cell> cells = new ArrayList<>(List.of(
                    Cell.of(i + 1),
                    Cell.of(rule.getSelector()),
                    Cell.of(rule.getGroups()),
                    Cell.ofCount(rule.hasMaxGroups() ? rule.getMaxGroups() : -1),
                    Cell.of(rule.getSeries()),
                    Cell.ofCount(rule.hasMaxSeries() ? rule.getMaxSeries() : -1)));
            if (hasFiles) {
                cells.add(Cell.of(rule.getSource()));
            }
            rules.addRow(cells.toArray(Cell[]::new));
        }
        Report.Section schedules =
                report.addSection("schedules").addNumberColumn("rule").addColumn("next_run");
        if (hasFiles) {
            schedules.addColumn("source");
        }
        for (int i : listed) {
            ApplyRulesReply.Match rule = reply.getRules(i);
            for (String time : rule.getNextRunsList()) {
                schedules.addRow(Stream.of(Cell.of(i + 1), Cell.of(time), Cell.of(rule.getSource()))
                        .limit(hasFiles ? 3 : 2)
                        .toArray(Cell[]::new));
            }
        }
        Report.Section effects = report.addSection("effects")
                .addColumn("effect")
                .addNumberColumn("groups")
                .addColumn("meaning");
        Report.Section groups = report.addSection("groups").addColumn("effect").addColumn("group");
        for (ApplyRulesReply.Effect effect : reply.getEffectsList()) {
            if (effect.getGroups() > 0) {
                effects.addRow(
                        Cell.of(effect.getKind()),
                        Cell.of(effect.getGroups()),
                        Cell.of(describeEffect(effect.getKind())));
            }
            effect.getFirstGroupsList().stream()
                    .limit(Math.max(0, limit))
                    .forEach(group -> groups.addRow(Cell.of(effect.getKind()), Cell.of(group)));
        }
        return report;
    }

    private static String describeEffect(String effect) {
        return switch (effect) {
            case "expires" -> "the metrics are removed immediately; the trash keeps as many as fit";
            case "loses_push_time" -> "push_time_seconds is removed immediately, which ends alerts on it";
            case "denied" -> "no user may push to the group";
            case "at_limit" -> "the group stays, but its rule rejects more groups or series";
            case "starts_adding" -> "pushes are added to the stored values";
            case "stops_adding" -> "the next push replaces the totals";
            case "taken_over" -> "a file changes settings of the group, although another file has rules for it";
            case "loses_series" -> "some series expire immediately";
            default -> "";
        };
    }
}
