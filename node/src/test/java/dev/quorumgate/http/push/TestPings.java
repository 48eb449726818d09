package dev.quorumgate.http.push;

import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.Run;

/** Builds ping commands from URLs, for simulations that have no HTTP server. */
public final class TestPings {
    private TestPings() {}

    public static Command.Ping parse(String url) {
        String[] parts = url.split("\\?", 2);
        Ping ping = PingParser.forUrl(new RequestPath(parts[0]), parts.length > 1 ? parts[1] : "", "", NameRules.LEGACY)
                .parse();
        return new Command.Ping(
                ping.key(),
                ping.signal(),
                ping.exitCode(),
                ping.runId().isEmpty() ? 0 : Run.hashRunId(ping.runId()),
                "",
                ping.host(),
                ping.settings(),
                ping.settingsError(),
                ping.scheduleError(),
                ping.failureReason(),
                true,
                StoreLimits.UNLIMITED,
                "test");
    }
}
