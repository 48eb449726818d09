package dev.quorumgate.admin.service;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.zone.ZoneRulesProvider;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the time zone database versions, such as 2026a, of the JVM and the operating system. The JVM has its own copy,
 * which system updates do not replace.
 */
final class TzdataVersions {
    private static final Pattern HEADER = Pattern.compile("# version (\\d{4}[a-z]+)");

    private TzdataVersions() {}

    static String javaVersion() {
        return ZoneRulesProvider.getVersions("UTC").lastKey();
    }

    /** Returns the tzdata version used by the C library, and thus by cron, or an empty string if unknown. */
    static String systemVersion() {
        return versionIn(Path.of(System.getenv().getOrDefault("TZDIR", "/usr/share/zoneinfo")));
    }

    static String versionIn(Path directory) {
        try (BufferedReader lines = Files.newBufferedReader(directory.resolve("tzdata.zi"))) {
            Matcher header = HEADER.matcher(String.valueOf(lines.readLine()));
            return header.lookingAt() ? header.group(1) : "";
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns the time zones of the cron schedules in rules and pings, excluding fixed-offset zones such as UTC. */
    static List<String> scheduleZones(StateView view) {
        Set<String> zones = new TreeSet<>();
        Consumer<Optional<ScheduleSpec>> collect = timing ->
                timing.filter(ScheduleSpec::hasCron).map(ScheduleSpec::zone).ifPresent(zones::add);
        view.rules().document().list().forEach(rule -> collect.accept(rule.timing()));
        for (SortedTree<GroupingKey, Group> groups :
                List.of(view.byKey(), view.history().gone().byKey())) {
            groups.forEachEntry(
                    (key, group) -> collect.accept(group.runs().settings().timing()));
        }
        view.history()
                .ledgers()
                .byJob()
                .forEachEntry((job, ledger) -> collect.accept(ledger.settings().timing()));
        return zones.stream().filter(zone -> !isFixed(zone)).toList();
    }

    private static boolean isFixed(String zone) {
        try {
            return ZoneId.of(zone).getRules().isFixedOffset();
        } catch (DateTimeException e) {
            return false; // a member with newer tzdata accepted this zone
        }
    }
}
