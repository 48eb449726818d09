package dev.quorumgate.http.push;

import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.http.server.QueryString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recognizes a body that has only a ping's parameters, as from {@code curl -d} without {@code -G}. The content type
 * does not suffice, because curl also sends a run's output as a form.
 */
final class PingForm {
    private static final Set<String> RUN_PARAMETERS = Set.of("rid", "host", "msg");

    /** Matches a second line, or a second field of a log line such as {@code host=db-1 rows=5}. */
    private static final Pattern LOG_SYNTAX = Pattern.compile("[\\r\\n]|\\s[\\w.-]++=");

    private PingForm() {}

    /** Returns the URL's parameters and result with those of the body, or empty if the body is the run's output. */
    static Optional<PingQuery> addTo(PingQuery url, String body) {
        String text = body.strip();
        List<String> parameters = QueryString.split(text);
        if (!parameters.stream().allMatch(parameter -> isPingParameter(parameter, parameters.size() > 1))) {
            return Optional.empty();
        }
        PingQuery form = PingQuery.of(QueryString.parse(text));
        boolean isOutput = form.result()
                .filter(result -> !result.isReadable() || url.result().isPresent())
                .isPresent();
        return isOutput ? Optional.empty() : Optional.of(url.plus(form));
    }

    private static boolean isPingParameter(String parameter, boolean isOneOfSeveral) {
        String name = parameter.substring(0, Math.max(0, parameter.indexOf('=')));
        if (LOG_SYNTAX.matcher(parameter).find()) {
            return isOneOfSeveral && name.equals("msg");
        }
        return RUN_PARAMETERS.contains(name)
                || JobSettingsParser.NAMES.contains(name)
                || ResultParameter.find(name).isPresent();
    }
}
