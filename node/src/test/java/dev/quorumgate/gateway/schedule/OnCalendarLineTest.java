package dev.quorumgate.gateway.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: an {@code OnCalendar} expression means the same as in a systemd timer.
 *
 * <p>Method: the next run times are compared with the output of {@code systemd-analyze calendar}.
 */
@Tag("slow")
class OnCalendarLineTest {
    private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");
    private static final int ITERATIONS = 12;

    @Test
    void nextRunTimesMatchSystemd() throws Exception {
        assumeTrue(Files.isExecutable(ANALYZE), "skipped: the program 'systemd-analyze' is missing");
        List<String> lines = new ArrayList<>(
                List.of("minutely hourly daily weekly monthly quarterly semiannually yearly annually".split(" ", -1)));
        for (String weekdays : List.of("", "Mon ", "Sat,Sunday ", "mon..fri ", "Tue-Thu,Sun ")) {
            for (String date : List.of(
                    "",
                    "*-*-* ",
                    "*-*-01 ",
                    "*-1..7 ",
                    "*-01,07-2/10 ",
                    "*-*~1 ",
                    "*-05~07/1 ",
                    "*-*~07/3 ",
                    "*-*~1..6/2 ",
                    "2/3-31 ")) {
                Stream.of("", "6,18:00", "*:0/15", "08..17/4:30:20")
                        .map(time -> (weekdays + date + time).strip())
                        .filter(line -> !line.isEmpty())
                        .forEach(lines::add);
            }
        }
        ProcessBuilder command = new ProcessBuilder(
                        ANALYZE.toString(), "calendar", "--iterations=" + ITERATIONS, "--base-time=2027-01-01 12:00:59")
                .redirectErrorStream(true);
        command.command().addAll(lines);
        command.environment().put("TZ", "UTC");
        String output = new String(command.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        List<LocalDateTime> times = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d) (\\d\\d:\\d\\d)")
                .matcher(output)
                .results()
                .map(match -> LocalDateTime.parse(match.group(1) + "T" + match.group(2)))
                .toList();

        assertThat(times.size()).isEqualTo(ITERATIONS * lines.size());
        for (int i = 0; i < lines.size(); i++) {
            assertThat(Stream.iterate(LocalDateTime.parse("2027-01-01T12:00"), Cron.parse(lines.get(i))::nextOccurrence)
                            .skip(1)
                            .limit(ITERATIONS))
                    .as(lines.get(i))
                    .isEqualTo(times.subList(ITERATIONS * i, ITERATIONS * (i + 1)));
        }
    }
}
