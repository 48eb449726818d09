package dev.quorumgate.http.push;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import java.util.List;
import java.util.Optional;

/**
 * Parses a ping from its {@link PingPath} and {@link PingQuery}. A ping that reports no result is a success. A result
 * that cannot be read is a failure, because cron discards both a warning and a rejection.
 */
final class PingParser {
    private static final int HOST_LENGTH_MAX = 100;

    /** A parsed ping, with a warning if its effect may not be what the sender intended. */
    record ParsedPing(Ping ping, Optional<String> warning) {}

    private PingParser() {}

    static ParsedPing parse(RequestPath requestPath, String rawQuery, String userAgent, NameRules nameRules) {
        PingPath path = PingPath.parse(requestPath, userAgent, nameRules);
        PingQuery query = PingQuery.parse(rawQuery, path.result());
        PingResult result = query.result();
        JobSettingsParser.Result parsed = JobSettingsParser.parse(query.parameters());
        String host = firstValue(query, "host").strip().replaceAll("\\s+", " ");
        return new ParsedPing(
                new Ping(
                        path.key(),
                        result.signal(),
                        result.exitCode(),
                        firstValue(query, "rid"),
                        Utf16.truncate(ControlCharacters.escape(host), HOST_LENGTH_MAX),
                        firstValue(query, "msg"),
                        parsed.settings(),
                        ControlCharacters.escape(parsed.error()),
                        ControlCharacters.escape(parsed.scheduleError()),
                        result.reason()),
                result.isReadable()
                        ? checkRunLabels(path.key(), parsed.settings())
                        : Optional.of("this ping counts as a failure: " + result.reason()));
    }

    private static Optional<String> checkRunLabels(GroupingKey key, JobSettings settings) {
        return settings.runLabels()
                .filter(runLabels -> !runLabels.isEmpty()
                        && key.labels().size() > 1
                        && runLabels.stream()
                                .noneMatch(
                                        name -> key.hasLabel(name) || name.isEmpty() || name.equals(JobSettings.HOST)))
                .map(runLabels -> "run_labels names no label of this ping; check its spelling");
    }

    private static String firstValue(PingQuery query, String name) {
        return query.parameters().getOrDefault(name, List.of("")).get(0);
    }
}
