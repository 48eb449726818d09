package dev.quorumgate.gateway.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: cron schedules agree with an independent library.
 *
 * <p>Method: Debian's croniter computes local run times over ten years, and Python's zoneinfo converts them to
 * instants. Comments in the script mark the intended deviations from croniter.
 */
@Tag("long")
class CroniterTest {
    private static final Path FETCH_SCRIPT = Path.of("../cluster-tests/src/test/clients/fetch");

    /**
     * The start of the compared period, which is in the past because Java and Python may disagree about future time
     * zone rules.
     */
    private static final int FIRST_YEAR = 2012;

    private static final int YEARS = 10;
    private static final int RANDOM_EXPRESSIONS = 140;

    private static final List<String> ZONES = List.of(
            "UTC",
            "Europe/Berlin",
            "America/New_York",
            "Australia/Lord_Howe",
            "America/Santiago",
            "Asia/Kolkata",
            "Pacific/Chatham");

    private static final List<String> FIXED_EXPRESSIONS = List.of(
            "@daily",
            "@weekly",
            "@monthly",
            "@yearly",
            "30 2 * * *",
            "0 3 * * 1-5",
            "*/15 0-3 * 3-5,8-11 sun",
            "45 23 * * sat",
            "0 3 1,15 * *",
            "0 0 29 2 *",
            "0 0 31 * *",
            "0 12 13 * fri",
            "0 4 */2 * mon",
            "0 1 1-7 * */7",
            "5 4 * jan-mar 7",
            "0 5 1 */3 *");

    private static final String SCRIPT = """
            import sys
            from datetime import datetime, timedelta
            from zoneinfo import ZoneInfo
            from croniter import croniter

            def local_times(text, first, last):
                fields = text.split()
                # Debian's cron wants both fields of days if one begins with a star. croniter only does so for a plain star.
                either = len(fields) < 5 or '*' not in (fields[2][0], fields[4][0])
                time = datetime(first, 1, 1)
                times = croniter(text, time, day_or=either)
                while True:
                    march = datetime(time.year + (time.month >= 3), 3, 1)
                    time = times.get_next(datetime)
                    # croniter 1.3.5 can pass over 1 March if the expression also has a day that February lacks.
                    if time > march:
                        time = times.get_next(datetime, march - timedelta(seconds=1))
                    if time.year >= last:
                        return
                    yield time

            for line in sys.stdin:
                text, zones, first, last = line.strip().split('|')
                times = list(local_times(text, int(first), int(last)))
                for zone in map(ZoneInfo, zones.split()):
                    # croniter moves a skipped time and picks one of two doubled ones. We demand no run, and accept both.
                    pairs = ([int(time.replace(tzinfo=zone, fold=fold).timestamp()) for fold in (0, 1)] for time in times)
                    print(*(f'{one}-{other}' for one, other in pairs if one <= other))
            """;

    @TempDir
    Path directory;

    @Test
    void schedulesAgreeWithCroniter() throws IOException, InterruptedException {
        boolean isFetched = runProcess(new ProcessBuilder(FETCH_SCRIPT.toString(), "croniter"));
        assumeTrue(isFetched || "true".equals(System.getenv("CI")), "skipped: croniter cannot be fetched");
        assertThat(isFetched).as("croniter was fetched").isTrue();
        String library = Files.readString(directory.resolve("out")).strip();
        List<String> expressions = new ArrayList<>(FIXED_EXPRESSIONS);
        Random random = new Random(1);
        for (int i = 0; i < RANDOM_EXPRESSIONS; i++) {
            expressions.add(randomExpression(random));
        }
        String suffix = "|" + String.join(" ", ZONES) + "|" + FIRST_YEAR + "|" + (FIRST_YEAR + YEARS);
        Path input = Files.write(
                directory.resolve("in"),
                expressions.stream().map(text -> text + suffix).toList());
        ProcessBuilder python = new ProcessBuilder("python3", "-B", "-c", SCRIPT).redirectInput(input.toFile());
        python.environment().put("PYTHONPATH", library);
        assertThat(runProcess(python))
                .as(Files.readString(directory.resolve("err")))
                .isTrue();

        SoftAssertions softly = new SoftAssertions();
        try (var lines = Files.newBufferedReader(directory.resolve("out"), UTF_8)) {
            for (String text : expressions) {
                for (String zone : ZONES) {
                    List<String> expected = List.of(lines.readLine().split(" ", -1));
                    List<String> actual = listDueTimes(new CronSchedule(Cron.parse(text), ZoneId.of(zone)));
                    int matching = 0;
                    while (matching < Math.min(actual.size(), expected.size())
                            && actual.get(matching).equals(expected.get(matching))) {
                        matching++;
                    }
                    softly.assertThat(actual.stream().skip(matching).findFirst())
                            .as("%s in %s", text, zone)
                            .isEqualTo(expected.stream().skip(matching).findFirst());
                }
            }
        }
        softly.assertAll();
    }

    private static List<String> listDueTimes(CronSchedule schedule) {
        LocalDate first = LocalDate.of(FIRST_YEAR, 1, 1);
        long end = first.plusYears(YEARS).atStartOfDay(schedule.zone()).toEpochSecond();
        List<String> times = new ArrayList<>();
        for (DueTime due = schedule.nextOccurrence(
                        first.atStartOfDay(schedule.zone()).toEpochSecond());
                due.expected() < end;
                due = schedule.nextOccurrence(due.expected())) {
            times.add(due.expected() + "-" + due.latest());
        }
        return times;
    }

    /**
     * Returns a random cron expression with few runs per day, because croniter is slow. Half of the expressions fall in
     * the hours of DST transitions.
     */
    private static String randomExpression(Random random) {
        return String.join(
                " ",
                random.nextInt(4) == 0 ? "*/" + random.nextInt(30, 60) : "" + random.nextInt(60),
                random.nextBoolean() ? "" + random.nextInt(4) : random.nextInt(12) + "-23/" + random.nextInt(8, 20),
                randomField(random, 1, 28),
                randomField(random, 1, 12),
                randomField(random, 0, 6));
    }

    private static String randomField(Random random, int min, int max) {
        int low = random.nextInt(min + 1, max);
        int high = random.nextInt(low + 1, max + 1);
        return switch (random.nextInt(7)) {
            case 0 -> "" + random.nextInt(min, max + 1);
            case 1 -> min + "," + high;
            case 2 -> low + "-" + high;
            case 3 -> low + "-" + high + "/" + random.nextInt(2, 4);
            case 4 -> "*/" + random.nextInt(2, 6);
            default -> "*";
        };
    }

    private boolean runProcess(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.redirectOutput(directory.resolve("out").toFile())
                .redirectError(directory.resolve("err").toFile())
                .start();
        try {
            return process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }
}
