package dev.quorumgate.cluster.model;

import com.google.common.math.LongMath;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.IdempotencyKeys;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Divides a node's heap among all components that can grow; the groups and the {@linkplain RulesBudget rules} share
 * the remainder. Each component enforces its own budget: requests wait or are rejected, and the replicated tables
 * (trash, OTLP senders and idempotency keys) evict their oldest rows.
 *
 * @param heapBytes the maximum heap size
 */
public record HeapBudgets(long heapBytes) {
    /** The heap usage of a cluster member that stores no data. */
    public static final long BASE_BYTES = 18L << 20;

    /** The heap usage of one idempotency key, including its indexes. */
    public static final int KEY_BYTES = 128;

    /** A change holds the old rules, and the new ones as parsed, as a log entry, as its message and as decoded. */
    private static final int RULES_COPIES = 5;

    /** The default of {@code --otlp.sender-memory}. */
    private static final long DEFAULT_SENDER_BYTES = 16L << 20;

    /**
     * The divisor by which a replicated table's budget shrinks before pushes are rejected. Emptying the tables would
     * make totals wrong.
     */
    private static final int PRESSURE_DIVISOR = 4;

    private static final int TOTAL_WEIGHT = 64;
    private static final long NO_CAP = Long.MAX_VALUE;

    /** A heap consumer, with its budget in 64ths of the heap, and a cap beyond which more memory would not help. */
    public enum Component {
        /** Client connections, each with one queued request. */
        CONNECTIONS("connections", 7, 192L << 20),
        /** Request lines and headers that exceed the typical size. */
        HEADERS("long headers", 1, NO_CAP),
        /** Pushes that have left the queue and have no response yet. */
        PUSHES("pushes in flight", 3, NO_CAP),
        /** Partially received request bodies. */
        BODIES("incoming request bodies", 4, NO_CAP),
        /** Request bodies being parsed. */
        PARSING("parsers", 4, NO_CAP),
        /** Encoded commands waiting to be appended to the Raft log. */
        COMMANDS("commands", 4, 64L << 20),
        /** Raft log entries that are cached or being replicated. */
        LOG("the Raft log", 4, 32L << 20),
        /** Groups that were replaced since the state was last written to RocksDB. */
        STORE_LAG("unsaved changes", 1, NO_CAP),
        TRASH("the trash", 4, NO_CAP),
        FAILURES("the failure history", 3, NO_CAP),
        SENDERS("OTLP senders", 5, NO_CAP),
        KEYS("idempotency keys", 2, (long) IdempotencyKeys.KEYS_MAX * KEY_BYTES),
        /** Cached blocks of rendered scrape output. */
        SCRAPE_CACHE("the scrape cache", 8, NO_CAP),
        /** Cached states of jobs and checks. */
        JOB_CACHE("the job cache", 4, NO_CAP),
        /** Replaced groups that in-progress responses still retain. */
        OLD_VIEWS("slow responses", 4, NO_CAP);

        private final String displayName;
        private final int weight;
        private final long bytesMax;

        Component(String displayName, int weight, long bytesMax) {
            this.displayName = displayName;
            this.weight = weight;
            this.bytesMax = bytesMax;
        }

        public String displayName() {
            return displayName;
        }

        /** Returns the component's name as a metric label value. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /**
         * Returns whether the component's memory is freed once clients have received their responses and disconnected.
         */
        public boolean isRequestScoped() {
            return switch (this) {
                case CONNECTIONS, HEADERS, PUSHES, BODIES, PARSING, COMMANDS -> true;
                default -> false;
            };
        }

        /** Returns whether the component uses only spare memory, and releases it when the heap fills up. */
        public boolean isReclaimable() {
            return this == SCRAPE_CACHE || this == JOB_CACHE || this == OLD_VIEWS;
        }
    }

    /**
     * The heap that a member can spare for rules. Rules get only as much as lets them be changed again, and share the
     * heap with the groups. The budget limits changes only: stored rules always load.
     *
     * @param dataBytes the heap usage of the groups and the replicated tables
     */
    public record RulesBudget(String member, long heapBytes, long dataBytes, long storedRulesBytes) {
        public static final RulesBudget UNLIMITED = new RulesBudget("", Long.MAX_VALUE, 0, 0);

        /** Returns the largest estimated size that new rules may have. */
        public long bytesMax() {
            return new HeapBudgets(heapBytes).rulesBytesMax(dataBytes);
        }

        /** Returns the budget that remains if the stored rules count as data, however large they are. */
        public RulesBudget besideStoredRules() {
            return new RulesBudget(member, heapBytes, dataBytes + storedRulesBytes, 0);
        }

        /** Names the heap that rules of the given size need. */
        public String describeShortage(long rulesBytes) {
            long needed = BASE_BYTES + dataBytes + RULES_COPIES * rulesBytes;
            // The usable heap is a few percent smaller than -Xmx.
            long neededMib = ((needed + needed / 16) >> 20) + 1;
            return "the rules need a heap of about " + neededMib + " MiB"
                    + (dataBytes < 1 << 20 ? "" : ", including " + ByteCount.format(dataBytes) + " for the stored data")
                    + ", and " + member + " has " + (heapBytes >> 20) + " MiB";
        }
    }

    public static HeapBudgets ofThisProcess() {
        return new HeapBudgets(Runtime.getRuntime().maxMemory());
    }

    public long budgetOf(Component component) {
        if (component == Component.FAILURES) {
            return new TableQuota(budgetOf(Component.TRASH), 0, 0).failureBytes();
        }
        return Math.min(component.bytesMax, heapBytes / TOTAL_WEIGHT * component.weight);
    }

    /**
     * Returns the memory left for groups if all other components use their full budgets. Typically they do not, and
     * groups can use more.
     */
    public long groupBytes() {
        long reservedBytes = Stream.of(Component.values())
                .filter(component -> !component.isReclaimable())
                .mapToLong(this::budgetOf)
                .sum();
        return Math.max(0, heapBytes - BASE_BYTES - reservedBytes);
    }

    /**
     * Returns the largest size of new rules beside the given groups and tables. Even a full heap spares an eighth for a
     * change, because a new TTL or limit may be the remedy.
     */
    public long rulesBytesMax(long dataBytes) {
        return Math.max(heapBytes - BASE_BYTES - dataBytes, heapBytes / 8) / RULES_COPIES;
    }

    /**
     * Returns the memory that one request may use while no other large request is being parsed. The amount above the
     * parser budget is borrowed from the rest of the heap.
     */
    public long exclusiveParseBytesMax() {
        return heapBytes / 2;
    }

    /**
     * Returns the size of the largest request body that can be parsed, in the best case of long lines with repeated
     * labels.
     */
    public long bodyBytesMax() {
        return exclusiveParseBytesMax() / (ParserMemory.LEAST_BYTES_PER_BYTE + 2);
    }

    /**
     * Returns the maximum uncompressed size of a compressed command. A member holds the data twice: the stored version
     * and its replacement.
     */
    public long uncompressedBytesMax() {
        return uncompressedBytesMax(tableQuota(0, 0, false));
    }

    /**
     * Returns the maximum uncompressed command size for the member that set the given quota, which is known even while
     * that member is down. The result is an eighth of the member's heap, or less under memory pressure.
     */
    public static long uncompressedBytesMax(TableQuota quota) {
        return heapBytesOf(quota) / 8;
    }

    /** Returns the heap of the member that set the given quota, or less if that member was under memory pressure. */
    public static long heapBytesOf(TableQuota quota) {
        return LongMath.saturatedMultiply(quota.trashBytes() / Component.TRASH.weight, TOTAL_WEIGHT);
    }

    /**
     * Returns the memory limit for OTLP senders, given the value of {@code --otlp.sender-memory}. A value above the
     * default takes memory from the groups.
     */
    public long senderBytesMax(long flagBytes) {
        return flagBytes > DEFAULT_SENDER_BYTES ? heapBytes / 4 : budgetOf(Component.SENDERS);
    }

    /**
     * Returns the quota for the trash, OTLP senders and idempotency keys.
     *
     * @param senderFlagBytes the value of {@code --otlp.sender-memory}
     * @param groupBytes the heap usage of the groups and the rules, which live senders cannot borrow
     * @param isUnderPressure true if the heap is so full that pushes are about to be rejected
     */
    public TableQuota tableQuota(long senderFlagBytes, long groupBytes, boolean isUnderPressure) {
        int divisor = isUnderPressure ? PRESSURE_DIVISOR : 1;
        return new TableQuota(
                budgetOf(Component.TRASH) / divisor,
                senderBytesMax(senderFlagBytes) / divisor,
                budgetOf(Component.KEYS) / KEY_BYTES / divisor,
                // The other half of the heap remains for requests, of which one may need all.
                isUnderPressure ? 0 : Math.max(0, heapBytes - exclusiveParseBytesMax() - BASE_BYTES - groupBytes));
    }
}
