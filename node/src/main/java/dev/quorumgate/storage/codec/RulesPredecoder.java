package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.state.rules.Rules;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the rules of a command before the leader appends it. Decoding and indexing 10,000 rules takes a third of a
 * second, and on the apply thread, all pushes would wait for it.
 *
 * <p>The result depends only on the bytes, so replicas agree whether or not they have prepared it. Thread-safe.
 */
final class RulesPredecoder {
    /** Bounds how long the rules of a rejected command take memory. */
    private static final Executor LATER = CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Runnable::run);

    private static final AtomicReference<@Nullable Prepared> PREPARED = new AtomicReference<>();

    private record Prepared(Object id, ByteString encoded, Rules rules) {}

    private RulesPredecoder() {}

    static void prepare(ByteString encoded) {
        try {
            Object id = new Object(); // the timer must not keep rules that newer ones have replaced
            PREPARED.set(new Prepared(id, encoded, decode(encoded)));
            LATER.execute(() -> PREPARED.updateAndGet(last -> last != null && last.id.equals(id) ? null : last));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the rules are damaged: " + e.getMessage(), e);
        }
    }

    /** Returns the prepared rules if they have these bytes, and otherwise decodes the bytes. */
    static Rules decode(ByteString encoded) throws InvalidProtocolBufferException {
        Prepared last = PREPARED.get();
        return last != null && last.encoded.equals(encoded)
                ? last.rules
                : RulesCodec.decode(dev.quorumgate.proto.log.Rules.parseFrom(encoded));
    }
}
