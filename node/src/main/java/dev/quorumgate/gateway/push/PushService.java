package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.BodyLimit;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.metrics.parse.otlp.ExportedResource;
import dev.quorumgate.metrics.parse.otlp.OtlpEncoding;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LimitExceededException;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushCommands;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Authorizes, parses and replicates pushes, for every protocol. {@link PushBody} decompresses and parses the body,
 * {@link PushCommands} builds the command, and {@link CommandAppender} submits it to the {@code Batcher}, the next step
 * of a push.
 *
 * <p>Each step rejects a push by throwing {@link RequestException}. {@link RefusalRecorder} records all rejections,
 * except for dry runs and imports. Thread-safe.
 */
public final class PushService {
    private final PushSettings settings;
    private final StateReader reader;
    private final CommandAppender appender;
    private final ParseLimits limits;
    private final BodyLimit bodyLimit;
    private final RefusalRecorder refusals;

    /**
     * Creates the service.
     *
     * @param memory the budget for bodies being parsed and their commands
     * @param monitor reports rejected pushes; empty if the caller reports them itself
     */
    public PushService(
            PushSettings settings,
            StateReader reader,
            CommandAppender appender,
            MemoryBudget memory,
            Optional<PushMonitor> monitor) {
        this.settings = settings;
        this.reader = reader;
        this.appender = appender;
        this.limits = new ParseLimits(memory, settings.bodyBytesMax());
        this.bodyLimit = BodyLimit.of(settings.bodyBytesMax(), HeapBudgets.ofThisProcess());
        this.refusals = new RefusalRecorder(reader, appender.log(), settings.names(), monitor);
    }

    public PushSettings settings() {
        return settings;
    }

    /** Stores a push to one group. The future completes when the push is durable on a quorum, or has been rejected. */
    public CompletableFuture<PushResult> push(Client client, Push push, RawBody body) {
        CompletableFuture<PushResult> result = run(client, push, body, command -> appender.append(client, command));
        return push.importedTimes().isPresent() ? result : result.thenCompose(known -> refusals.record(client, known));
    }

    /**
     * Records a rejection that marks no job as failing, such as a handler's rejection of a malformed path. Returns
     * {@code refusal}.
     */
    public RequestException refuse(Client client, RequestException refusal) {
        refusals.recordLocally(client, refusal);
        return refusal;
    }

    /**
     * Stores a ping. If only the body cannot be read, the run is still recorded, and the result is the body's
     * rejection.
     */
    public CompletableFuture<PushResult> ping(Client client, Ping ping, RawBody body) {
        GroupingKey key = ping.key();
        ParseLimits.Usage usage = limits.usageOf(client);
        Function<String, CompletableFuture<PushResult>> append =
                output -> appender.append(client, ping.command(output, settings.rules(), client))
                        .thenApply(outcome -> result(key, outcome, usage));
        return requirePermission(client, key)
                .thenRun(() -> requireShortLabels(key))
                .thenCompose(allowed -> body.read()
                        .get()
                        .thenCompose(bytes ->
                                usage.parse(bytes, () -> ping.outputIn(decode(client, bytes, body, usage::takeBody))))
                        .exceptionallyCompose(failure -> withoutOutput(refusal(failure), append)))
                .thenCompose(append)
                .exceptionally(
                        failure -> refused(refuse(client, refusal(failure).about(key)), usage));
    }

    /** Stores a ping whose body could not be read, and then fails with the body's error. */
    private static CompletableFuture<String> withoutOutput(
            RequestException ofBody, Function<String, CompletableFuture<PushResult>> append) {
        if (ofBody.reason() == RefusalReason.UNAVAILABLE) {
            throw ofBody; // the client will retry
        }
        return append.apply("(the output could not be read: " + ofBody.text() + ")")
                .thenApply(stored -> {
                    throw new RequestException(
                            ofBody.reason(), "the ping was stored without its output: " + ofBody.text());
                });
    }

    private void requireShortLabels(GroupingKey key) {
        try {
            PushCommands.checkKey(key, settings.rules());
        } catch (LimitExceededException e) {
            throw new RequestException(RefusalReason.PUSH_LIMIT, String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<Void> requirePermission(Client client, GroupingKey key) {
        return AccessControl.current(reader, client, permissions -> permissions.may(Permission.PUSH, key))
                .thenAccept(permissions -> AccessControl.refuse(permissions.denial(Permission.PUSH, key)));
    }

    /** Returns the result that a push would have now, and stores nothing. */
    public CompletableFuture<PushResult> dryRun(Client client, Push push, RawBody body) {
        long nowNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        return run(
                client,
                push,
                body,
                command -> reader.linearizable()
                        .thenApplyAsync(view -> CommandExecutor.tried(view, command, nowNanos)
                                .outcomes()
                                .get(0)));
    }

    private CompletableFuture<PushResult> run(
            Client client, Push push, RawBody body, Function<Command, CompletableFuture<Outcome>> append) {
        GroupingKey key = push.key();
        ParseLimits.Usage usage = limits.usageOf(client);
        return requirePermission(client, key)
                .thenCompose(allowed -> body.read().get())
                .thenCompose(bytes -> usage.parse(
                        bytes, () -> command(client, push, decode(client, bytes, body, usage::take), usage)))
                .thenCompose(append)
                .thenApply(outcome -> result(key, outcome, usage))
                .exceptionally(failure -> refused(refusal(failure).about(key), usage));
    }

    private PushBody decode(Client client, ByteBuilder bytes, RawBody body, IntConsumer memory) {
        BodyLimit limit = client.isOperator() ? new BodyLimit(settings.bodyBytesMax(), false) : bodyLimit;
        try {
            return PushBody.decode(bytes.array(), bytes.length(), body.encoding(), limit.bytes(), memory);
        } catch (MalformedPushException e) {
            throw malformed(e);
        } catch (BodyTooLargeException e) {
            throw limit.refusal();
        }
    }

    /**
     * Parses a push body into a command. An internally inconsistent push becomes a {@link Command.RecordFailure}, which
     * updates its group's failure time.
     */
    private Command command(Client client, Push push, PushBody body, ParseLimits.Usage usage) {
        try {
            // Names from a backup are accepted regardless of this node's flags.
            boolean isFromBackup =
                    push.importedTimes().flatMap(Command.Times::saved).isPresent();
            List<PushedFamily> families =
                    body.parse(push.contentType(), isFromBackup ? NameRules.UTF8 : settings.names(), usage::take);
            usage.addFamilies(push.key(), families);
            if (settings.dropsTimestamps()) {
                families =
                        families.stream().map(PushedFamily::withoutTimestamps).toList();
            }
            Command command =
                    PushCommands.command(push.key(), families, push.scope(), settings.rules(), client.source());
            return push.importedTimes().map(times -> imported(command, times)).orElse(command);
        } catch (MalformedPushException e) {
            throw malformed(e);
        } catch (LimitExceededException e) {
            throw RequestException.likeThePushgateway(RefusalReason.PUSH_LIMIT, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Adds the original timestamps to an imported push. A rejected import records no failure, because the job itself
     * did not push.
     */
    private static Command imported(Command command, Command.Times times) {
        if (command instanceof Command.RecordFailure failure) {
            throw RequestException.of(new Outcome.Rejected(Outcome.Cause.INCONSISTENT, failure.reason(), 0));
        }
        return ((Command.Push) command).importedWith(times);
    }

    private static PushResult result(GroupingKey key, Outcome outcome, ParseLimits.Usage usage) {
        if (outcome instanceof Outcome.Rejected rejected) {
            throw RequestException.of(rejected);
        }
        return accepted(List.of(key), outcome, usage);
    }

    /** Stores pushes to several groups atomically. */
    public CompletableFuture<PushResult> pushAll(Client client, RawBody body, MultiPushItem.Reader parts) {
        ParseLimits.Usage usage = limits.usageOf(client);
        return commands(client, body, parts, usage)
                .thenCompose(all -> appender.append(client, all.command())
                        .thenApply(outcome -> accepted(all.keysIfAccepted(outcome), outcome, usage)))
                .exceptionally(failure -> refused(refusal(failure), usage))
                .thenCompose(result -> refusals.record(client, result));
    }

    /** Returns the commands that {@link #pushAll} would append, for {@link #dryRunAll}. Fails with {@link RequestException}. */
    public CompletableFuture<List<Command.Push>> prepareAll(Client client, RawBody body, MultiPushItem.Reader parts) {
        return commands(client, body, parts, limits.usageOf(client)).thenApply(MultiPush::pushes);
    }

    /** Simulates pushes against an up-to-date state view, without storing anything. */
    public DryRun dryRunAll(Client client, StateView view, List<Command.Push> pushes) {
        Permissions permissions = client.permissions(view);
        pushes.forEach(push -> AccessControl.refuse(permissions.denial(Permission.PUSH, push.key())));
        StateTransition step = CommandExecutor.tried(view, new Command.PushGroups(pushes));
        return new DryRun(pushes, step.outcomes().get(0), view, step.next());
    }

    private CompletableFuture<MultiPush> commands(
            Client client, RawBody body, MultiPushItem.Reader parts, ParseLimits.Usage usage) {
        return AccessControl.current(reader, client, permissions -> permissions.mayAll(Permission.PUSH))
                .thenCompose(permissions -> {
                    AccessControl.refuse(permissions.denialForAny(Permission.PUSH));
                    return body.read()
                            .get()
                            .thenCompose(bytes -> usage.parse(
                                    bytes,
                                    () -> MultiPush.of(
                                            read(parts, decode(client, bytes, body, usage::takeBody)),
                                            part -> commandOfPart(client, permissions, part, usage))));
                });
    }

    private List<MultiPushItem> read(MultiPushItem.Reader parts, PushBody body) {
        try {
            return parts.read(body.stream(), settings.bodyBytesMax());
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    private Command commandOfPart(Client client, Permissions permissions, MultiPushItem part, ParseLimits.Usage usage) {
        // Check the permission first, so that a client cannot get other errors listed under another user's job.
        RefusedPush.keyOf(part.labels())
                .ifPresent(key -> AccessControl.refuse(permissions.denial(Permission.PUSH, key)));
        Push push = part.checked(settings.names());
        usage.take(part.body().length);
        return command(client, push, PushBody.of(part.body()), usage);
    }

    /**
     * Adds an OTLP export to the totals. The result reports data points that cannot be stored. The future fails with
     * {@link RequestException} if the whole request is rejected or must be retried.
     */
    public CompletableFuture<ExportResult> export(Client client, OtlpEncoding encoding, RawBody body) {
        return refusals.recordExport(client, storeAll(client, encoding, body));
    }

    private CompletableFuture<ExportResult> storeAll(Client client, OtlpEncoding encoding, RawBody body) {
        ParseLimits.Usage usage = limits.usageOf(client);
        return AccessControl.current(
                        reader,
                        client,
                        permissions -> permissions.denialForAny(Permission.PUSH).isEmpty())
                .thenAccept(permissions -> AccessControl.refuse(permissions.denialForAny(Permission.PUSH)))
                .thenCompose(allowed -> body.read().get())
                .thenCompose(bytes -> usage.parse(
                        bytes, () -> resources(client, encoding, decode(client, bytes, body, usage::takeBody), usage)))
                .thenCompose(resources -> resources.stream()
                        .map(resource -> store(client, resource))
                        .reduce((earlier, later) -> earlier.thenCombine(later, ExportResult::plus))
                        .orElse(CompletableFuture.completedFuture(ExportResult.EMPTY)))
                .thenApply(result -> {
                    if (result.isForbidden()) {
                        throw result.refusals().get(0).refusal();
                    }
                    return result;
                });
    }

    private List<ResourceExport> resources(
            Client client, OtlpEncoding encoding, PushBody body, ParseLimits.Usage usage) {
        usage.takeBody(body.length()); // again: the decoded messages need as much as the metrics
        List<ResourceExport> resources = new ArrayList<>();
        try {
            for (ExportedResource resource : encoding.read(body.stream())) {
                resources.add(new ResourceExport(
                        resource,
                        resources.size(),
                        client,
                        reader.latest().rules().document(),
                        settings,
                        usage));
            }
        } catch (MalformedPushException e) {
            throw malformed(e);
        }
        return resources;
    }

    private CompletableFuture<ExportResult> store(Client client, ResourceExport resource) {
        return requirePermission(client, resource.key())
                .thenCompose(allowed -> resource.store(command -> appender.append(client, command)))
                .exceptionally(resource::refusedAsAWhole)
                .thenCompose(result -> refusals.recordResource(client, result));
    }

    private static PushResult accepted(List<GroupingKey> keys, Outcome outcome, ParseLimits.Usage usage) {
        return new PushResult.Accepted(
                keys, outcome instanceof Outcome.Accepted accepted ? accepted.hint() : Optional.empty(), usage.size());
    }

    private static PushResult refused(RequestException refusal, ParseLimits.Usage usage) {
        return new PushResult.Refused(refusal, usage.size());
    }

    /**
     * Unwraps the {@link RequestException} from a failed future. Any other failure is an internal error, and is
     * rethrown.
     */
    static RequestException refusal(Throwable failure) {
        if (Futures.cause(failure) instanceof RequestException refusal) {
            return refusal;
        }
        throw new CompletionException(Futures.cause(failure));
    }

    private static RequestException malformed(MalformedPushException e) {
        return new RequestException(RefusalReason.MALFORMED, String.valueOf(e.getMessage()));
    }
}
