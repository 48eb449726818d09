package dev.quorumgate.http.push;

import dev.quorumgate.common.text.Utf8Length;
import dev.quorumgate.gateway.query.Rejections;
import dev.quorumgate.http.auth.AccessControl;
import dev.quorumgate.http.json.PushRequest;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.MemoryBudget;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.Turns;
import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LimitExceededException;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushCommands;
import dev.quorumgate.state.command.PushRules;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.select.InvalidParameterException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads pushes and turns them into commands for the log, within the memory that all requests share. */
public final class PushReader {
    /** Memory for a byte of a body while it is parsed, nearly at worst: a body of nothing but short samples. */
    private static final int BYTES_PER_BODY_BYTE = 24;

    /** Memory for a byte of the grouping labels that each metric is given, nearly at worst. */
    private static final int BYTES_PER_LABEL_BYTE = 4;

    /** Bodies that are parsed at a time: more would only use more memory. */
    private static final int PARSED_AT_ONCE_MAX = 32;

    private static final int WAITING_MAX = 1000;

    private final Turns turns = new Turns(PARSED_AT_ONCE_MAX, WAITING_MAX, "pushes");
    private final AccessControl access;
    private final RequestBodies bodies;
    private final MemoryBudget memory;
    private final int bodyBytesMax;
    private final NameRules names;
    private final PushRules rules;

    /**
     * @param memory for bodies that are parsed, and the result
     * @param bodyBytesMax how large a body may be, before and after decompression
     * @param rules what pushes are checked against; they travel with each push
     */
    public PushReader(
            AccessControl access,
            RequestBodies bodies,
            MemoryBudget memory,
            int bodyBytesMax,
            NameRules names,
            PushRules rules) {
        this.access = access;
        this.bodies = bodies;
        this.memory = memory;
        this.bodyBytesMax = bodyBytesMax;
        this.names = names;
        this.rules = rules;
    }

    public NameRules names() {
        return names;
    }

    PushRules rules() {
        return rules;
    }

    /** The command for the push of one group; fails with {@link RequestException}. */
    CompletableFuture<Command> command(Exchange exchange, GroupingKey key, Command.Scope scope) {
        return access.current(exchange, client -> client.may(Right.PUSH, key)).thenCompose(client -> {
            AccessControl.refuse(client.denial(Right.PUSH, key));
            return parse(
                    exchange, parsing -> parsing.command(key, parsing.body(), exchange.header("Content-Type"), scope));
        });
    }

    /**
     * The commands for a request with several pushes, in their order: each a {@link Command.Push}, but the last one may be a {@link
     * Command.RecordFailure}, if it contradicts itself. Fails with {@link RequestException}, which names the push.
     */
    public CompletableFuture<List<Command>> commands(Exchange exchange) {
        return access.current(exchange, client -> client.mayAll(Right.PUSH)).thenCompose(client -> {
            AccessControl.refuse(client.denialForAny(Right.PUSH));
            return parse(exchange, parsing -> parsing.commands(client));
        });
    }

    private <T> CompletableFuture<T> parse(Exchange exchange, Function<Parsing, T> parser) {
        return bodies.read(exchange.request()).thenCompose(bytes -> {
            MemoryBudget.Share used = memory.share();
            used.take(bytes.length());
            return turns.run(() -> parser.apply(new Parsing(exchange, bytes, used)), exchange.pool())
                    .whenComplete((parsed, failure) -> used.close());
        });
    }

    /** One request while its body is parsed. */
    private final class Parsing {
        private final Exchange exchange;
        private final ByteBuilder bytes;
        private final MemoryBudget.Share used;
        private long labelBytes;

        Parsing(Exchange exchange, ByteBuilder bytes, MemoryBudget.Share used) {
            this.exchange = exchange;
            this.bytes = bytes;
            this.used = used;
        }

        PushBody body() {
            try {
                return PushBody.decode(
                        bytes.array(),
                        bytes.length(),
                        exchange.header("Content-Encoding"),
                        bodyBytesMax,
                        size -> used.take((long) BYTES_PER_BODY_BYTE * size));
            } catch (MalformedPushException e) {
                throw malformed(e);
            } catch (BodyTooLargeException e) {
                throw RequestBodies.tooLarge(bodyBytesMax);
            }
        }

        Command command(GroupingKey key, PushBody body, String contentType, Command.Scope scope) {
            try {
                List<PushedFamily> families = body.parse(contentType, names);
                takeLabels(key, families);
                return PushCommands.command(key, families, scope, rules, exchange.source());
            } catch (MalformedPushException e) {
                throw malformed(e);
            } catch (LimitExceededException e) {
                throw new RequestException(400, Outcome.Rejected.WORDS + ": " + e.getMessage())
                        .because(RequestException.Reason.LIMIT);
            }
        }

        List<Command> commands(Permissions client) {
            List<PushRequest.Push> pushes;
            try {
                pushes = PushRequest.parse(body().stream(), bodyBytesMax);
            } catch (InvalidParameterException e) {
                throw RequestException.of(e);
            }
            List<Command> commands = new ArrayList<>();
            for (PushRequest.Push push : pushes) {
                Command command = command(push, commands.size(), client);
                commands.add(command);
                if (command instanceof Command.RecordFailure) {
                    break;
                }
            }
            return commands;
        }

        private Command command(PushRequest.Push push, int position, Permissions client) {
            try {
                GroupingKey key = GroupingKeyPath.key(push.labels(), names);
                AccessControl.refuse(client.denial(Right.PUSH, key));
                used.take((long) BYTES_PER_BODY_BYTE * push.body().length);
                return command(
                        key,
                        PushBody.of(push.body()),
                        push.contentType(),
                        push.replacesGroup() ? Command.Scope.GROUP : Command.Scope.NAMED_FAMILIES);
            } catch (RequestException e) {
                throw e.with("push", position).with("group", push.labels());
            }
        }

        /** Long labels and many metrics, each within its limit, could otherwise fill the memory many times over. */
        private void takeLabels(GroupingKey key, List<PushedFamily> families) {
            long each = 0;
            for (Label label : key.labels()) {
                each += Utf8Length.of(label.name()) + Utf8Length.of(label.value());
            }
            long metrics = 0;
            for (PushedFamily family : families) {
                metrics += family.metrics().size();
            }
            if (each * metrics > 2L * bodyBytesMax - labelBytes) {
                throw new RequestException(
                        413,
                        "the grouping labels have " + each + " bytes, on each of " + metrics + " metrics"
                                + (labelBytes == 0 ? "" : ", after " + labelBytes + " bytes of the pushes before")
                                + "; all together may have " + 2L * bodyBytesMax
                                + "; push less at a time, or raise --push.max-body-size");
            }
            labelBytes += each * metrics;
            used.take(BYTES_PER_LABEL_BYTE * each * metrics);
        }
    }

    private static RequestException malformed(MalformedPushException e) {
        return new RequestException(400, String.valueOf(e.getMessage()));
    }

    /** The refusal of a push that the cluster has rejected. */
    public static RequestException refusal(Outcome.Rejected rejected) {
        return new RequestException(Rejections.status(rejected), Rejections.text(rejected))
                .because(
                        switch (rejected.cause()) {
                            case LIMIT, RULE_LIMIT, TOO_LARGE -> RequestException.Reason.STORE_LIMIT;
                            case INCONSISTENT, NOT_ADDABLE, KEY_REUSED -> RequestException.Reason.INCONSISTENT;
                            case DENIED -> RequestException.Reason.FORBIDDEN;
                        });
    }
}
