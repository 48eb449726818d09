package dev.quorumgate.http.push;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.http.server.QueryString;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses a ping from its {@link PingPath}, {@link PingQuery} and {@link PingForm}. A ping that reports no result is a
 * success. A result that cannot be read is a failure, because cron discards both a warning and a rejection.
 */
record PingParser(GroupingKey key, PingQuery url) {
    private static final int HOST_LENGTH_MAX = 100;

    static PingParser forUrl(RequestPath requestPath, String rawQuery, String userAgent, NameRules nameRules) {
        PingPath path = PingPath.parse(requestPath, userAgent, nameRules);
        return new PingParser(path.key(), PingQuery.parse(rawQuery, path.result()));
    }

    /** Returns the job settings in the query of a push as a ping without a result, or empty if it tries to set none. */
    static Optional<Ping> parseSettingsOfPush(GroupingKey key, String rawQuery) {
        PingQuery query = new PingQuery(QueryString.parse(rawQuery), Optional.of(PingResult.LOG));
        // The Pushgateway ignores the query, so a parameter that only resembles a setting may be the sender's own.
        boolean namesSchedule = Stream.of("schedule", "expected_every").anyMatch(query.parameters()::containsKey);
        return Optional.of(new PingParser(key, query).toPing(query, namesSchedule))
                .filter(ping -> !ping.settings().equals(JobSettings.NONE)
                        || !ping.settingsError().isEmpty());
    }

    Ping parse() {
        return toPing(url, /* mayFailSchedule= */ true);
    }

    /** Returns the ping with the parameters in a form body, or empty if that body is the run's output. */
    Optional<Ping> parseWithForm(String body) {
        return PingForm.addTo(url, body).map(query -> toPing(query, /* mayFailSchedule= */ true));
    }

    private Ping toPing(PingQuery query, boolean mayFailSchedule) {
        PingResult result = query.result().orElse(PingResult.SUCCESS);
        JobSettingsParser.Result parsed = JobSettingsParser.parse(query.parameters());
        String host = firstValue(query, "host").strip().replaceAll("\\s+", " ");
        return new Ping(
                key,
                result.signal(),
                result.exitCode(),
                firstValue(query, "rid"),
                Utf16.truncate(ControlCharacters.escape(host), HOST_LENGTH_MAX),
                firstValue(query, "msg"),
                parsed.settings(),
                parsed.error().map(ControlCharacters::escape),
                mayFailSchedule ? parsed.scheduleError().map(ControlCharacters::escape) : Reason.NONE,
                result.reason());
    }

    private static String firstValue(PingQuery query, String name) {
        return query.parameters().getOrDefault(name, List.of("")).get(0);
    }
}
