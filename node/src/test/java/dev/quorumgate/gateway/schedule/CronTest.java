package dev.quorumgate.gateway.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.LocalDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: a cron expression means the same as in a crontab.
 *
 * <p>Method: the tests check the next run times after noon on Friday, 1 January 2027.
 */
class CronTest {
    private static final LocalDateTime FRIDAY_NOON = LocalDateTime.parse("2027-01-01T12:00");

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            * * * * *          | 2027-01-01T12:01 | 2027-01-01T12:02
            0 12 * * *         | 2027-01-02T12:00 | 2027-01-03T12:00
            5,50 03 * * *      | 2027-01-02T03:05 | 2027-01-02T03:50
            */45 * * * *       | 2027-01-01T12:45 | 2027-01-01T13:00
            */60 */24 * * *    | 2027-01-02T00:00 | 2027-01-03T00:00
            10-30/20 * * * *   | 2027-01-01T12:10 | 2027-01-01T12:30
            50/5 * * * *       | 2027-01-01T12:50 | 2027-01-01T12:55
            0 3 * * 1-5        | 2027-01-04T03:00 | 2027-01-05T03:00
            0 3 ? * MON        | 2027-01-04T03:00 | 2027-01-11T03:00
            0 3 * * 0          | 2027-01-03T03:00 | 2027-01-10T03:00
            0 3 * * 7          | 2027-01-03T03:00 | 2027-01-10T03:00
            0 3 * * sat-sun    | 2027-01-02T03:00 | 2027-01-03T03:00
            0 0 1 Mar,dec *    | 2027-03-01T00:00 | 2027-12-01T00:00
            0 0 31 * *         | 2027-01-31T00:00 | 2027-03-31T00:00
            0 0 29 2 *         | 2028-02-29T00:00 | 2032-02-29T00:00
            @hourly            | 2027-01-01T13:00 | 2027-01-01T14:00
            @daily             | 2027-01-02T00:00 | 2027-01-03T00:00
            @midnight          | 2027-01-02T00:00 | 2027-01-03T00:00
            @weekly            | 2027-01-03T00:00 | 2027-01-10T00:00
            @monthly           | 2027-02-01T00:00 | 2027-03-01T00:00
            @yearly            | 2028-01-01T00:00 | 2029-01-01T00:00
            @ANNUALLY          | 2028-01-01T00:00 | 2029-01-01T00:00
            55 23 L * * | 2027-01-31T23:55 | 2027-02-28T23:55
            0 0 15,L 2 * | 2027-02-15T00:00 | 2027-02-28T00:00
            0 12 * * *; 17:30 | 2027-01-01T17:30 | 2027-01-02T12:00
            # One of two restricted fields of days is enough.
            0 0 5 * mon        | 2027-01-04T00:00 | 2027-01-05T00:00
            0 0 30 2 mon       | 2027-02-01T00:00 | 2027-02-08T00:00
            # If one begins with a star, both must match.
            0 0 * * 1/6        | 2027-01-04T00:00 | 2027-01-11T00:00
            0 0 * * 5/2        | 2027-01-08T00:00 | 2027-01-15T00:00
            0 0 * * 1-7/6      | 2027-01-03T00:00 | 2027-01-04T00:00
            0 0 * * 7/2        | 2027-01-03T00:00 | 2027-01-10T00:00
            0 0 * * */6        | 2027-01-02T00:00 | 2027-01-03T00:00
            0 0 */2 * mon      | 2027-01-11T00:00 | 2027-01-25T00:00
            0 0 1-7 * */7      | 2027-01-03T00:00 | 2027-02-07T00:00
            0 0 29 2 */7       | 2032-02-29T00:00 | 2060-02-29T00:00
            """)
    void computesNextRunTimes(String expression, LocalDateTime first, LocalDateTime second) {
        Cron cron = Cron.parse(expression);

        assertThat(cron.nextOccurrence(FRIDAY_NOON)).isEqualTo(first);
        assertThat(cron.nextOccurrence(first.plusSeconds(59))).isEqualTo(second);
    }

    @ParameterizedTest(name = "[{0}]")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ""                     | expected five fields
            0 0 3 * * *            | Quartz or Spring
            0 0 3 ? * 2-6 | 2-6 there is mon-fri here
            cron(0 12 ? * 2 *) | AWS counts Sunday as 1
            0 12 ? * 2 * | AWS cron syntax
            H 2 * * * | Jenkins cron syntax, where H is a hash
            @every 1h | expected_every: 1h
            0 3 * * * backup.sh | got 6
            daily Europe/Bern | the time zone is unknown
            2027-*-* 03:00 | its year must be *
            *:*/15 | a step such as 0/5
            @reboot                | or @daily
            60 * * * *             | '60' is not a valid minute; write 0 to 59
            */0 * * * *            | '*/0' is not a valid minute
            */90 * * * *           | a step up to */60
            1,,2 * * * *           | '' is not a valid minute
            9999999999 * * * *     | is not a valid minute
            0 24 * * *             | '24' is not a valid hour
            0 22-2 * * *           | a rising range
            0 0 0 * *              | '0' is not a valid day of the month; write 1 to 31
            0 0 15W * *               | is not a valid day of the month
            0 0 * 13 *             | '13' is not a valid month
            0 0 * * 8              | '8' is not a valid day of the week
            0 0 * * monday         | a name such as mon
            0 0 * * 1#2            | '1#2' is not a valid day of the week
            0 0 30 2 *             | does not occur
            0 0 31 apr,jun *       | does not occur
            """)
    void rejectsInvalidExpressionWithExplanation(String expression, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Cron.parse(expression))
                .withMessageContaining(message);
    }

    @Test
    void ignoresExtraWhitespace() {
        assertThat(Cron.parse(" 0\t3  * * *\n"))
                .isEqualTo(Cron.parse("0 3 * * *"))
                .hasToString("0 3 * * *");
    }
}
