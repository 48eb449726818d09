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
        return readVersion(Path.of(System.getenv().getOrDefault("TZDIR", "/usr/share/zoneinfo")));
    }

    static String readVersion(Path directory) {
        try (BufferedReader lines = Files.newBufferedReader(directory.resolve("tzdata.zi"))) {
            Matcher header = HEADER.matcher(String.valueOf(lines.readLine()));
            return header.lookingAt() ? header.group(1) : "";
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns the time zones of the cron schedules in rules and pings, excluding fixed-offset zones such as UTC. */
    static List<String> collectScheduleZones(StateView view) {
        Set<String> zones = new TreeSet<>();
        Consumer<Optional<ScheduleSpec>> addZone = schedule ->
                schedule.filter(ScheduleSpec::hasCron).map(ScheduleSpec::zone).ifPresent(zones::add);
        view.rules().document().list().forEach(rule -> addZone.accept(rule.schedule()));
        for (SortedTree<GroupingKey, Group> groups :
                List.of(view.byKey(), view.history().tombstones().byKey())) {
            groups.forEachEntry(
                    (key, group) -> addZone.accept(group.runs().settings().schedule()));
        }
        view.history()
                .runCounters()
                .byJob()
                .forEachEntry(
                        (job, counters) -> addZone.accept(counters.settings().schedule()));
        return zones.stream().filter(zone -> !isFixedOffset(zone)).toList();
    }

    private static boolean isFixedOffset(String zone) {
        try {
            return ZoneId.of(zone).getRules().isFixedOffset();
        } catch (DateTimeException e) {
            return false; // a member with newer tzdata accepted this zone
        }
    }
}
