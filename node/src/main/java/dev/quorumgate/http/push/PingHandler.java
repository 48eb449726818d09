package dev.quorumgate.http.push;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.runs.Pings;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.Header;
import java.util.List;
import java.util.regex.Pattern;

/** {@code /ping/job/JOB{/NAME/VALUE}[/start|/fail|/log|/CODE]}: the report of a run, as the tools for healthchecks send it. */
public final class PingHandler implements Handler {
    private static final String BASE = "/ping";
    private static final Pattern EXIT_CODE = Pattern.compile("-?[0-9]{1,10}");

    private final PushService service;
    private final RequestBodies bodies;

    public PingHandler(PushService service, RequestBodies bodies) {
        this.service = service;
        this.bodies = bodies;
    }

    @Override
    public void handle(Context ctx) {
        ctx.header(Header.CACHE_CONTROL, "no-store");
        ctx.header("Ping-Body-Limit", Integer.toString(Pings.OUTPUT_LENGTH_MAX));
        Client client = Requests.client(ctx);
        Ping ping;
        try {
            ping = ping(ctx);
        } catch (RequestException malformed) {
            throw service.refuse(client, malformed);
        }
        ctx.future(() -> service.ping(client, ping, bodies.of(ctx)).thenAccept(result -> {
            if (result instanceof PushResult.Refused refused) {
                throw refused.refusal();
            }
            Answer.text(ctx, 200, "OK");
        }));
    }

    /** Labels come in pairs, so an odd last part is the suffix. Parameters other than {@code rid}, such as {@code create}, have no effect here. */
    private Ping ping(Context ctx) {
        String path = Requests.path(ctx).decoded().replaceFirst("/$", "");
        List<String> parts = new RequestPath(path).components();
        if (parts.size() < 3) {
            throw new RequestException(Reason.MALFORMED, "job name is required\na path is /ping/job/JOB");
        }
        boolean hasSuffix = parts.size() % 2 == 0;
        String suffix = hasSuffix ? parts.get(parts.size() - 1) : "0";
        GroupingKey key = GroupingKeyPath.parse(
                new RequestPath(hasSuffix ? path.substring(0, path.lastIndexOf('/')) : path),
                BASE,
                service.settings().names());
        String runId = QueryParameters.all(ctx).getOrDefault("rid", List.of("")).get(0);
        return switch (suffix) {
            case "start" -> new Ping(key, Command.Signal.START, 0, runId);
            case "log" -> new Ping(key, Command.Signal.LOG, 0, runId);
            case "fail" -> new Ping(key, Command.Signal.FAIL, 0, runId);
            default -> new Ping(key, Command.Signal.EXIT, exitCode(suffix), runId);
        };
    }

    /** Windows has exit codes of 32 bits, and shows them with or without a sign. */
    private static int exitCode(String suffix) {
        long code = EXIT_CODE.matcher(suffix).matches() ? Long.parseLong(suffix) : Long.MAX_VALUE;
        if (code < Integer.MIN_VALUE || code >= 1L << Integer.SIZE) {
            throw new RequestException(
                    Reason.MALFORMED,
                    "the path ends in " + GoQuote.quote(Utf16.cut(suffix, 100))
                            + ", which is neither start, fail, log nor an exit code\na path is /ping/job/JOB, then /NAME/VALUE for each label, and then one of these");
        }
        return (int) code;
    }
}
