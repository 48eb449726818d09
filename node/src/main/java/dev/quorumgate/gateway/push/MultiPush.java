package dev.quorumgate.gateway.push;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parsed commands of a request that contains several pushes. Every rejection identifies the push that caused it.
 */
final class MultiPush {
    private static final String POSITION_DETAIL = "push";

    private final List<Command.Push> pushes;

    /**
     * The first internally inconsistent push, if any. It follows {@link #pushes} in the request, and later pushes were
     * not parsed.
     */
    private final Optional<Command.RecordFailure> failure;

    private MultiPush(List<Command.Push> pushes, Optional<Command.RecordFailure> failure) {
        this.pushes = pushes;
        this.failure = failure;
    }

    static MultiPush parse(List<MultiPushItem> items, Function<MultiPushItem, Command> parser) {
        List<Command.Push> pushes = new ArrayList<>();
        for (MultiPushItem item : items) {
            try {
                Command command = parser.apply(item);
                if (command instanceof Command.RecordFailure failure) {
                    return new MultiPush(pushes, Optional.of(failure));
                }
                pushes.add((Command.Push) command);
            } catch (RequestException e) {
                throw e.withDetail(POSITION_DETAIL, pushes.size()).withGroup(item.labels());
            }
        }
        return new MultiPush(List.copyOf(pushes), Optional.empty());
    }

    /**
     * Returns the command to replicate. If a push is internally inconsistent, the command only updates that group's
     * failure time, as if the push had been sent alone.
     */
    Command toCommand() {
        return failure.isPresent() ? failure.get() : new Command.PushGroups(pushes);
    }

    /** Returns the pushes, or rejects the request if a push is internally inconsistent. */
    List<Command.Push> pushesOrThrow() {
        if (failure.isPresent()) {
            throw toRequestException(
                    failure.get().key(),
                    new Outcome.Rejected(
                            Outcome.Cause.INCONSISTENT, failure.get().reason(), pushes.size()));
        }
        return pushes;
    }

    /**
     * Returns the grouping keys of the pushes, or rejects the request if the outcome of {@link #toCommand} is a
     * rejection.
     */
    List<GroupingKey> acceptedKeysOrThrow(Outcome outcome) {
        List<GroupingKey> keys = pushesOrThrow().stream().map(Command.Push::key).toList();
        if (outcome instanceof Outcome.Rejected rejected) {
            throw toRequestException(keys.get(rejected.position()), rejected);
        }
        return keys;
    }

    private static RequestException toRequestException(GroupingKey key, Outcome.Rejected rejected) {
        Reason reason = Reason.of(
                "%s; this is push %s of the request, to %s, and none of its pushes was stored",
                rejected.reason(), rejected.position(), key);
        return RequestException.of(new Outcome.Rejected(rejected.cause(), reason, rejected.position()))
                .withDetail(POSITION_DETAIL, rejected.position())
                .withGroup(key);
    }
}
