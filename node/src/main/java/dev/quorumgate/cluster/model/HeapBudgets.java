package dev.quorumgate.cluster.model;

import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.IdempotencyKeys;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Divides the heap of a node among all that can grow. The groups get what is left. Each part enforces its share
 * itself: requests wait or are refused, and tables forget their oldest rows.
 *
 * @param heapBytes the largest size of the heap
 */
public record HeapBudgets(long heapBytes) {
    /** The heap that an empty member of a cluster uses. */
    public static final long BASE_BYTES = 18L << 20;

    /** An idempotency key in both its indexes. */
    public static final int KEY_BYTES = 128;

    /** The default of {@code --otlp.sender-memory}. */
    private static final long USUAL_SENDER_BYTES = 16L << 20;

    /** A table shrinks to this part of its share before pushes are refused. With no rows at all, it would make totals wrong. */
    private static final int TIGHT_PART = 4;

    private static final int PARTS = 64;
    private static final long NO_CAP = Long.MAX_VALUE;

    /** A user of the heap, with its share in sixty-fourths, and the size beyond which more would not help it. */
    public enum Part {
        /** Connections of clients, each with a request that waits for its turn. */
        CONNECTIONS("connections", 7, 192L << 20),
        /** Request lines and headers beyond their usual size. */
        HEADERS("long headers", 1, NO_CAP),
        /** Pushes from their turn until their response. */
        PUSHES("pushes in flight", 3, NO_CAP),
        /** Bodies that have not arrived completely. */
        BODIES("incoming request bodies", 4, NO_CAP),
        /** Bodies while they are parsed. */
        PARSING("parsers", 4, NO_CAP),
        /** Encoded commands that wait for the log. */
        COMMANDS("commands", 4, 64L << 20),
        /** Entries of the Raft log in its cache and on their way. */
        LOG("the Raft log", 4, 32L << 20),
        /** Groups that were replaced since RocksDB got its last view. */
        STORE_LAG("unsaved changes", 1, NO_CAP),
        TRASH("the trash", 4, NO_CAP),
        SENDERS("OTLP senders", 5, NO_CAP),
        KEYS("idempotency keys", 2, (long) IdempotencyKeys.KEYS_MAX * KEY_BYTES),
        /** Rendered blocks of scrapes. */
        SCRAPE_CACHE("the scrape cache", 8, NO_CAP),
        /** Replaced groups that unfinished responses still hold. */
        OLD_VIEWS("slow responses", 4, NO_CAP);

        private final String words;
        private final int share;
        private final long bytesMax;

        Part(String words, int share, long bytesMax) {
            this.words = words;
            this.share = share;
            this.bytesMax = bytesMax;
        }

        /** Its name in a sentence. */
        public String words() {
            return words;
        }

        /** Its name as the value of a label. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether it is free again when its clients have their responses and have left. */
        public boolean isOfRequests() {
            return switch (this) {
                case CONNECTIONS, HEADERS, PUSHES, BODIES, PARSING, COMMANDS -> true;
                default -> false;
            };
        }

        /** Whether it only uses room that is free, and returns it when the heap fills up. */
        public boolean borrows() {
            return this == SCRAPE_CACHE || this == OLD_VIEWS;
        }
    }

    public static HeapBudgets ofThisProcess() {
        return new HeapBudgets(Runtime.getRuntime().maxMemory());
    }

    /** Returns the share of a part. */
    public long bytesOf(Part part) {
        return Math.min(part.bytesMax, heapBytes / PARTS * part.share);
    }

    /** Returns what is left for the groups while all other parts are full. Usually they are not, and the groups may have more. */
    public long groupBytes() {
        long others = Stream.of(Part.values())
                .filter(part -> !part.borrows())
                .mapToLong(this::bytesOf)
                .sum();
        return Math.max(0, heapBytes - BASE_BYTES - others);
    }

    /** Returns the memory that one request may take while no other large one is parsed. It borrows what exceeds its share. */
    public long parsedAloneBytes() {
        return heapBytes / 2;
    }

    /** Returns the size of the largest body that can be parsed, if its lines are long and repeat their labels. */
    public long bodyBytesMax() {
        return parsedAloneBytes() / (ParserMemory.LEAST_BYTES_PER_BYTE + 2);
    }

    /** Returns the size that a packed command may have when it is unpacked. A member holds it twice: as it is stored now, and as it will be. */
    public long unpackedBytesMax() {
        return unpackedBytesMax(tables(0, false));
    }

    /** The same for the member that has set this quota, which is also known while that member is down. That is an eighth of its heap, unless it is tight. */
    public static long unpackedBytesMax(TableQuota quota) {
        return 2 * quota.trashBytes();
    }

    /** Returns the most that senders may take with this {@code --otlp.sender-memory}. A raised value takes room from the groups. */
    public long senderBytesMax(long flagBytes) {
        return flagBytes > USUAL_SENDER_BYTES ? heapBytes / 4 : bytesOf(Part.SENDERS);
    }

    /**
     * Returns the quota for the replicated tables.
     *
     * @param senderFlagBytes the value of {@code --otlp.sender-memory}
     * @param isTight whether the heap is so full that pushes would be refused next
     */
    public TableQuota tables(long senderFlagBytes, boolean isTight) {
        int divisor = isTight ? TIGHT_PART : 1;
        return new TableQuota(
                bytesOf(Part.TRASH) / divisor,
                senderBytesMax(senderFlagBytes) / divisor,
                bytesOf(Part.KEYS) / KEY_BYTES / divisor);
    }
}
