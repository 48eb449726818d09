package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.BodyLimit;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.Redactor;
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
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LimitExceededException;
import dev.quorumgate.state.command.LogFormat;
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
 * except for dry runs and imports. Only afterwards is a rejection redacted for its sender. Thread-safe.
 */
public final class PushService {
    private static final Outcome SETTINGS_IGNORED = new Outcome.Accepted(
            0,
            Optional.of(new Hint.MetricNotice(
                    "the settings in a push URL are ignored until all members run version 0.8.0 or later")));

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
        this.refusals = new RefusalRecorder(reader, appender.log(), settings.nameRules(), monitor);
    }

    public PushSettings settings() {
        return settings;
    }

    /** Stores a push to one group. The future completes when the push is durable on a quorum, or has been rejected. */
    public CompletableFuture<PushResult> push(Client client, Push push, RawBody body) {
        CompletableFuture<PushResult> result =
                processPush(client, push, body, command -> append(client, push, command));
        return push.importedTimes().isPresent()
                ? result
                : result.thenCompose(pushResult -> recordAndRedact(client, pushResult));
    }

    private CompletableFuture<Outcome> append(Client client, Push push, Command command) {
        CompletableFuture<Outcome> outcome = appender.append(client, command);
        return push.settings().isEmpty() || reader.latestView().logFormat() >= LogFormat.FAIR_SHARES
                ? outcome
                : outcome.thenApply(result ->
                        result.equals(Outcome.ACCEPTED) && reader.latestView().logFormat() < LogFormat.FAIR_SHARES
                                ? SETTINGS_IGNORED
                                : result);
    }

    private CompletableFuture<PushResult> recordAndRedact(Client client, PushResult result) {
        if (result instanceof PushResult.Accepted accepted) {
            accepted.keys().forEach(key -> refusals.recordIfOutdated(client, key));
        }
        return refusals.record(client, result).thenCompose(recorded -> redact(client, recorded));
    }

    /** Removes what the state machine has said about other groups and hosts, unless the sender may see it. */
    private CompletableFuture<PushResult> redact(Client client, PushResult result) {
        if (result instanceof PushResult.Accepted accepted) {
            return redact(client, accepted.keys(), accepted.hint())
                    .thenApply(hint -> new PushResult.Accepted(accepted.keys(), hint, accepted.size()));
        }
        PushResult.Refused refused = (PushResult.Refused) result;
        return redact(client, refused.refusal()).thenApply(refusal -> new PushResult.Refused(refusal, refused.size()));
    }

    private CompletableFuture<RequestException> redact(Client client, RequestException refusal) {
        return refusal.reason().isFromStateMachine()
                ? AccessControl.resolveRedactor(reader, client).thenApply(refusal::redact)
                : CompletableFuture.completedFuture(refusal);
    }

    private CompletableFuture<Optional<Hint>> redact(Client client, List<GroupingKey> keys, Optional<Hint> hint) {
        if (!(hint.orElse(null) instanceof Hint.AlternatingSources)) {
            return CompletableFuture.completedFuture(hint);
        }
        return AccessControl.resolveRedactor(reader, client)
                // The hint does not say which of several groups it is about.
                .thenApply(redactor -> keys.stream().allMatch(redactor.permissions()::canReadDetails)
                        ? hint
                        : Optional.of(new Hint.AlternatingSources("")));
    }

    /**
     * Records a rejection that marks no job as failing, such as a handler's rejection of a malformed path. Returns
     * {@code refusal}.
     */
    public RequestException recordRefusal(Client client, RequestException refusal) {
        refusals.recordLocally(client, refusal);
        return refusal;
    }

    /** Like {@link #recordRefusal}, unless some member soon calls {@link #recordLogin} with the same fingerprint. */
    public void recordChallenge(Client client, RequestException refusal, long fingerprint) {
        refusals.recordChallenge(client, refusal, fingerprint);
    }

    /** Records that a push has arrived with credentials, which need not be valid. */
    public void recordLogin(long fingerprint) {
        refusals.recordLogin(fingerprint);
    }

    /**
     * Stores a ping, or fails with {@link RequestException}. If only the body cannot be read, the run is still
     * recorded, and the failure is the body's rejection.
     */
    public CompletableFuture<Ping.Stored> ping(Client client, Ping ping, Ping.FormReader forms, RawBody body) {
        GroupingKey key = ping.key();
        ParseLimits.Usage usage = limits.newUsage(client);
        return requirePermission(client, key)
                .thenRun(() -> checkLabelLimits(key))
                .thenCompose(allowed -> body.reader()
                        .get()
                        .thenCompose(bytes -> usage.parse(
                                bytes,
                                () -> ping.read(decompressBody(client, bytes, body, usage::acquireForBody), forms)))
                        .exceptionallyCompose(failure -> storePingWithoutOutput(client, ping, unwrapRefusal(failure))))
                .thenCompose(read -> storePing(client, read.ping(), read.output()))
                .exceptionallyCompose(failure -> redact(
                                client,
                                recordRefusal(client, unwrapRefusal(failure).withGroup(key)))
                        .thenApply(refusal -> {
                            throw refusal;
                        }));
    }

    private CompletableFuture<Ping.Stored> storePing(Client client, Ping ping, String output) {
        return appender.append(client, ping.toCommand(output, settings.rules(), client))
                .thenCompose(outcome -> {
                    Optional<Hint> hint = hintOrThrow(outcome);
                    refusals.recordIfOutdated(client, ping.key());
                    return redact(client, List.of(ping.key()), hint);
                })
                .thenApply(hint -> new Ping.Stored(ping, hint));
    }

    /** Stores a ping whose body could not be read, and then fails with the body's error. */
    private CompletableFuture<Ping.WithOutput> storePingWithoutOutput(
            Client client, Ping ping, RequestException bodyError) {
        if (bodyError.reason() == RefusalReason.UNAVAILABLE) {
            throw bodyError; // the client will retry
        }
        return storePing(client, ping, "(the output could not be read: " + bodyError.message() + ")")
                .thenApply(stored -> {
                    throw new RequestException(
                            bodyError.reason(),
                            Reason.of("the ping was stored without its output: %s", bodyError.explanation()));
                });
    }

    private void checkLabelLimits(GroupingKey key) {
        try {
            PushCommands.checkKey(key, settings.rules());
        } catch (LimitExceededException e) {
            throw new RequestException(RefusalReason.PUSH_LIMIT, e.reason());
        }
    }

    private CompletableFuture<Void> requirePermission(Client client, GroupingKey key) {
        return AccessControl.resolvePermissions(
                        reader, client, permissions -> permissions.isAllowed(Permission.PUSH, key))
                .thenAccept(
                        permissions -> AccessControl.rejectIfDenied(permissions.checkForGroup(Permission.PUSH, key)));
    }

    /** Returns the result that a push would have now, and stores nothing. */
    public CompletableFuture<PushResult> dryRun(Client client, Push push, RawBody body) {
        long nowNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        return processPush(
                client,
                push,
                body,
                command -> reader.readLinearizable()
                        .thenApplyAsync(
                                view -> CommandExecutor.dryRun(view, command, nowNanos)
                                        .outcomes()
                                        .get(0),
                                client.executor()));
    }

    private CompletableFuture<PushResult> processPush(
            Client client, Push push, RawBody body, Function<Command, CompletableFuture<Outcome>> append) {
        GroupingKey key = push.key();
        ParseLimits.Usage usage = limits.newUsage(client);
        return requirePermission(client, key)
                .thenCompose(allowed -> body.reader().get())
                .thenCompose(bytes -> usage.parse(
                        bytes,
                        () -> buildCommand(client, push, decompressBody(client, bytes, body, usage::acquire), usage)))
                .thenCompose(append)
                .thenApply(outcome -> toResultOrThrow(List.of(key), outcome, usage))
                .exceptionally(failure -> toRefusedResult(unwrapRefusal(failure).withGroup(key), usage));
    }

    private PushBody decompressBody(Client client, ByteBuilder bytes, RawBody body, IntConsumer memory) {
        BodyLimit limit = client.isOperator() ? new BodyLimit(settings.bodyBytesMax(), false) : bodyLimit;
        try {
            return PushBody.decode(bytes.array(), bytes.length(), body.encoding(), limit.bytes(), memory);
        } catch (MalformedPushException e) {
            throw toRequestException(e);
        } catch (BodyTooLargeException e) {
            throw limit.newTooLargeException();
        }
    }

    /**
     * Parses a push body into a command. An internally inconsistent push becomes a {@link Command.RecordFailure}, which
     * updates its group's failure time.
     */
    private Command buildCommand(Client client, Push push, PushBody body, ParseLimits.Usage usage) {
        try {
            // Names from a backup are accepted regardless of this node's flags.
            boolean isFromBackup = push.importedTimes()
                    .flatMap(Command.ImportMetadata::backupState)
                    .isPresent();
            List<PushedFamily> families = body.parse(
                    push.contentType(), isFromBackup ? NameRules.UTF8 : settings.nameRules(), usage::acquire);
            usage.addFamilies(push.key(), families);
            if (settings.dropsTimestamps()) {
                families =
                        families.stream().map(PushedFamily::withoutTimestamps).toList();
            }
            Command command = PushCommands.buildCommand(
                    push.key(), families, push.scope(), settings.rules(), client.remoteAddress());
            if (command instanceof Command.Push valid && push.settings().isPresent()) {
                return valid.withSettings(push.settings().map(ping -> ping.toCommand("", settings.rules(), client)));
            }
            return push.importedTimes()
                    .map(times -> withImportedTimes(command, times))
                    .orElse(command);
        } catch (MalformedPushException e) {
            throw toRequestException(e);
        } catch (LimitExceededException e) {
            throw RequestException.withPushgatewayPrefix(RefusalReason.PUSH_LIMIT, e.reason());
        }
    }

    /**
     * Adds the original timestamps to an imported push. A rejected import records no failure, because the job itself
     * did not push.
     */
    private static Command withImportedTimes(Command command, Command.ImportMetadata times) {
        if (command instanceof Command.RecordFailure failure) {
            throw RequestException.of(new Outcome.Rejected(Outcome.Cause.INCONSISTENT, failure.reason(), 0));
        }
        return ((Command.Push) command).asImport(times);
    }

    private static Optional<Hint> hintOrThrow(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected rejected) {
            throw RequestException.of(rejected);
        }
        return outcome instanceof Outcome.Accepted accepted ? accepted.hint() : Optional.empty();
    }

    /** Stores pushes to several groups atomically. */
    public CompletableFuture<PushResult> pushAll(Client client, RawBody body, MultiPushItem.Reader itemReader) {
        ParseLimits.Usage usage = limits.newUsage(client);
        return parseMultiPush(client, body, itemReader, usage)
                .thenCompose(multiPush -> appender.append(client, multiPush.toCommand())
                        .thenApply(outcome -> toResultOrThrow(multiPush.acceptedKeysOrThrow(outcome), outcome, usage)))
                .exceptionally(failure -> toRefusedResult(unwrapRefusal(failure), usage))
                .thenCompose(result -> recordAndRedact(client, result));
    }

    /**
     * Returns the commands that {@link #pushAll} would append, for {@link #dryRunAll}. Fails with
     * {@link RequestException}.
     */
    public CompletableFuture<List<Command.Push>> prepareDryRun(
            Client client, RawBody body, MultiPushItem.Reader itemReader) {
        return parseMultiPush(client, body, itemReader, limits.newUsage(client)).thenApply(MultiPush::pushesOrThrow);
    }

    /** Simulates pushes against an up-to-date state view, without storing anything. */
    public DryRun dryRunAll(Client client, StateView view, List<Command.Push> pushes) {
        Permissions permissions = client.permissions(view);
        pushes.forEach(push -> AccessControl.rejectIfDenied(permissions.checkForGroup(Permission.PUSH, push.key())));
        StateTransition transition = CommandExecutor.dryRun(view, new Command.PushGroups(pushes));
        return new DryRun(
                pushes,
                new Redactor(permissions).redactResponse(transition.outcomes().get(0)),
                view,
                transition.next());
    }

    private CompletableFuture<MultiPush> parseMultiPush(
            Client client, RawBody body, MultiPushItem.Reader itemReader, ParseLimits.Usage usage) {
        return AccessControl.resolvePermissions(
                        reader, client, permissions -> permissions.isAllowedForAll(Permission.PUSH))
                .thenCompose(permissions -> {
                    AccessControl.rejectIfDenied(permissions.checkForAnyGroup(Permission.PUSH));
                    return body.reader()
                            .get()
                            .thenCompose(bytes -> usage.parse(
                                    bytes,
                                    () -> MultiPush.parse(
                                            readItems(
                                                    itemReader,
                                                    decompressBody(client, bytes, body, usage::acquireForBody)),
                                            item -> buildItemCommand(client, permissions, item, usage))));
                });
    }

    private List<MultiPushItem> readItems(MultiPushItem.Reader itemReader, PushBody body) {
        try {
            return itemReader.read(body.stream(), settings.bodyBytesMax());
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    private Command buildItemCommand(
            Client client, Permissions permissions, MultiPushItem item, ParseLimits.Usage usage) {
        // Check the permission first, so that a client cannot get other errors listed under another user's job.
        RefusedPush.toGroupingKey(item.labels())
                .ifPresent(key -> AccessControl.rejectIfDenied(permissions.checkForGroup(Permission.PUSH, key)));
        Push push = item.validate(settings.nameRules());
        usage.acquire(item.body().length);
        return buildCommand(client, push, PushBody.of(item.body()), usage);
    }

    /**
     * Adds an OTLP export to the totals. The result reports data points that cannot be stored. The future fails with
     * {@link RequestException} if the whole request is rejected or must be retried.
     */
    public CompletableFuture<ExportResult> ingestExport(Client client, OtlpEncoding encoding, RawBody body) {
        return refusals.recordExport(client, storeExport(client, encoding, body))
                .thenCompose(result -> result.refusedPoints().isEmpty()
                        ? CompletableFuture.completedFuture(result)
                        : AccessControl.resolveRedactor(reader, client).thenApply(result::redact));
    }

    private CompletableFuture<ExportResult> storeExport(Client client, OtlpEncoding encoding, RawBody body) {
        ParseLimits.Usage usage = limits.newUsage(client);
        return AccessControl.resolvePermissions(
                        reader,
                        client,
                        permissions ->
                                permissions.checkForAnyGroup(Permission.PUSH).isEmpty())
                .thenAccept(permissions -> AccessControl.rejectIfDenied(permissions.checkForAnyGroup(Permission.PUSH)))
                .thenCompose(allowed -> body.reader().get())
                .thenCompose(bytes -> usage.parse(
                        bytes,
                        () -> parseResources(
                                client, encoding, decompressBody(client, bytes, body, usage::acquireForBody), usage)))
                .thenCompose(resources -> resources.stream()
                        .map(resource -> storeResource(client, resource))
                        .reduce((earlier, later) -> earlier.thenCombine(later, ExportResult::plus))
                        .orElse(CompletableFuture.completedFuture(ExportResult.EMPTY)))
                .thenApply(result -> {
                    if (result.isForbidden()) {
                        throw result.refusals().get(0).refusal();
                    }
                    return result;
                });
    }

    private List<ResourceExport> parseResources(
            Client client, OtlpEncoding encoding, PushBody body, ParseLimits.Usage usage) {
        usage.acquireForBody(body.length()); // again: the decoded messages need as much as the metrics
        List<ResourceExport> resources = new ArrayList<>();
        try {
            for (ExportedResource resource : encoding.parseRequest(body.stream(), usage::acquire)) {
                resources.add(new ResourceExport(
                        resource,
                        resources.size(),
                        client,
                        reader.latestView().rules().document(),
                        settings,
                        usage));
            }
        } catch (MalformedPushException e) {
            throw toRequestException(e);
        }
        return resources;
    }

    private CompletableFuture<ExportResult> storeResource(Client client, ResourceExport resource) {
        return requirePermission(client, resource.key())
                .thenRun(() -> refusals.recordIfOutdated(client, resource.key()))
                .thenCompose(allowed -> resource.store(command -> appender.append(client, command)))
                .exceptionally(resource::rejectAllPoints)
                .thenCompose(result -> refusals.recordResource(client, result));
    }

    private static PushResult toResultOrThrow(List<GroupingKey> keys, Outcome outcome, ParseLimits.Usage usage) {
        return new PushResult.Accepted(keys, hintOrThrow(outcome), usage.parsedSize());
    }

    private static PushResult toRefusedResult(RequestException refusal, ParseLimits.Usage usage) {
        return new PushResult.Refused(refusal, usage.parsedSize());
    }

    /**
     * Unwraps the {@link RequestException} from a failed future. Any other failure is an internal error, and is
     * rethrown.
     */
    static RequestException unwrapRefusal(Throwable failure) {
        if (Futures.unwrap(failure) instanceof RequestException refusal) {
            return refusal;
        }
        throw new CompletionException(Futures.unwrap(failure));
    }

    private static RequestException toRequestException(MalformedPushException e) {
        return new RequestException(RefusalReason.MALFORMED, e.reason());
    }
}
