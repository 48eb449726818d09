package dev.quorumgate.gateway.push;

import com.google.common.base.Utf8;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedFamily;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Limits the total memory that concurrent requests use while their bodies are parsed. Thread-safe. */
final class ParseLimits {
    /** The near-worst-case memory cost of each grouping label byte that is copied into a metric. */
    private static final int BYTES_PER_LABEL_BYTE = 4;

    /** The memory for the reference to a grouping label and for its protobuf framing, in each metric. */
    private static final int BYTES_PER_LABEL = 20;

    /**
     * The memory initially reserved per body byte, which covers the parser, the body itself and some grouping labels.
     */
    private static final int INITIAL_BYTES_PER_BODY_BYTE = ParserMemory.WORST_BYTES_PER_BYTE + 4;

    /** Admin port bodies up to this size may bypass the memory budget, so that busy clients cannot delay operators. */
    private static final int OPERATOR_BYTES_MAX = 8 << 20;

    private final MemoryBudget memory;
    private final long labelBytesMax;

    ParseLimits(MemoryBudget memory, int bodyBytesMax) {
        this.memory = memory;
        this.labelBytesMax = 2L * bodyBytesMax;
    }

    Usage newUsage(Client client) {
        return new Usage(client);
    }

    private boolean bypassesBudget(Client client, int bodyBytes) {
        if (!client.isOperator() || bodyBytes > OPERATOR_BYTES_MAX) {
            return false;
        }
        // The estimates are pessimistic, and the node's own takeover would skip a rejected metric for good.
        boolean isFromNode = client.request().equals(RequestLine.NONE);
        return isFromNode || (long) ParserMemory.WORST_BYTES_PER_BYTE * bodyBytes <= memory.requestBytesMax();
    }

    /** Tracks the parsing memory of one request. Each method rejects the request if it would exceed a limit. */
    final class Usage {
        private final Client client;
        private final MemoryBudget.Lease lease = memory.newLease();
        private boolean isBudgeted;
        private long requestedBytes;
        private long labelBytes;
        private PushResult.Size size = PushResult.Size.NONE;

        private Usage(Client client) {
            this.client = client;
        }

        /**
         * Runs a parser once enough memory is free, and then releases the memory. The parser may run more than once.
         */
        <T> CompletableFuture<T> parse(ByteBuilder body, Supplier<T> parser) {
            isBudgeted = !bypassesBudget(client, body.length());
            if (!isBudgeted) {
                return CompletableFuture.completedFuture(parser.get());
            }
            return parse(body, parser, INITIAL_BYTES_PER_BODY_BYTE * (long) body.length());
        }

        /**
         * Reserves memory and runs the parser. A compressed body or long grouping labels can need more than is free;
         * parsing then waits for a larger reservation and restarts.
         */
        private <T> CompletableFuture<T> parse(ByteBuilder body, Supplier<T> parser, long reservedBytes) {
            return lease.reserve(reservedBytes, body.length(), client.executor())
                    .thenApply(granted -> parseAndRelease(body, parser))
                    .exceptionallyCompose(failure -> lease.hasAcquireFailed()
                            ? parse(body, parser, 2 * requestedBytes)
                            : CompletableFuture.failedFuture(failure));
        }

        private <T> T parseAndRelease(ByteBuilder body, Supplier<T> parser) {
            requestedBytes = 0;
            labelBytes = 0;
            size = PushResult.Size.NONE;
            try (lease) {
                acquire(body.length());
                T parsed = parser.get();
                if (lease.hasAcquireFailed()) { // the OTLP parser returns rejections instead of throwing
                    throw new RequestException(
                            RefusalReason.UNAVAILABLE,
                            "other requests are using the memory reserved for request bodies");
                }
                return parsed;
            }
        }

        /**
         * Acquires the worst-case memory for parsing the given number of decompressed bytes, for a parser that does not
         * track its memory.
         */
        void acquireForBody(int bytes) {
            acquire((long) ParserMemory.WORST_BYTES_PER_BYTE * bytes);
        }

        /**
         * Counts parsed families, and acquires the memory for their grouping labels. Long labels on many metrics could
         * otherwise exhaust the heap, although both are within their limits.
         */
        void addFamilies(GroupingKey key, List<PushedFamily> families) {
            long metrics = 0;
            for (PushedFamily family : families) {
                metrics += family.metrics().size();
            }
            addMetrics(key, families.size(), metrics);
        }

        /**
         * Counts parsed families and metrics, and acquires the memory for their grouping labels; see
         * {@link #addFamilies}.
         */
        void addMetrics(GroupingKey key, int families, long metrics) {
            long keyBytes = 0;
            for (Label label : key.labels()) {
                keyBytes += (long) Utf8.encodedLength(label.name()) + Utf8.encodedLength(label.value());
            }
            size = new PushResult.Size(size.families() + families, size.series() + metrics);
            if (keyBytes * metrics > labelBytesMax - labelBytes) {
                throw new RequestException(
                        RefusalReason.TOO_LARGE,
                        Reason.of(
                                "the grouping labels have %s bytes, on each of %s metrics%s; the total is limited to %s; push less at a time, or raise --push.max-body-size",
                                keyBytes,
                                metrics,
                                Reason.ofPublic(
                                        labelBytes == 0
                                                ? ""
                                                : ", after " + labelBytes + " bytes in the preceding pushes"),
                                labelBytesMax));
            }
            labelBytes += keyBytes * metrics;
            long framingBytes = BYTES_PER_LABEL * (key.labels().size() - 1L); // the parser has charged the job
            acquire((BYTES_PER_LABEL_BYTE * keyBytes + framingBytes) * metrics);
        }

        PushResult.Size parsedSize() {
            return size;
        }

        void acquire(long bytes) {
            if (isBudgeted) {
                requestedBytes += bytes;
                try {
                    lease.acquire(bytes);
                } catch (RequestException e) {
                    // An import stops if the cluster is full, but must continue after a group that is too large.
                    throw client.isOperator() && e.reason() == RefusalReason.NO_SPACE
                            ? new RequestException(RefusalReason.TOO_LARGE, e.explanation())
                            : e;
                }
            }
        }
    }
}
