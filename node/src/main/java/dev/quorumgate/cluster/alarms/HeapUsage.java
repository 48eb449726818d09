package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.HeapBudgets.RulesBudget;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports heap usage by component, from the size estimate that each component in {@link HeapBudgets} maintains.
 * Thread-safe.
 */
public final class HeapUsage implements HeapMonitor.HeapContents {
    private static final int LISTED_COMPONENTS_MAX = 4;
    private static final Duration SCAN_AGE_MAX = Duration.ofSeconds(1);

    private final HeapBudgets budgets;
    private final TableQuota quotaUnderPressure;
    private final Map<HeapBudgets.Component, LongSupplier> usageByComponent = new ConcurrentSkipListMap<>();
    private volatile Supplier<StateView> latestView = () -> StateView.EMPTY;
    private volatile Supplier<TableQuota> quota;
    private volatile boolean isUnderPressure;
    private long storeBytesAtScan;
    private long seriesAtScan;
    private long scanNanos;
    private long rulesBytes;
    private long estimatedRulesHash = Rules.NONE.hash();

    /**
     * The heap usage and budget of one component.
     *
     * @param label the component's name as a metric label value
     * @param displayName the component's human-readable name
     */
    public record ComponentUsage(String label, String displayName, LongSupplier usedBytes, long budgetBytes) {}

    /**
     * Creates an instance with no registered components.
     *
     * @param senderBytes the value of {@code --otlp.sender-memory}
     */
    public HeapUsage(HeapBudgets budgets, long senderBytes) {
        this.quotaUnderPressure = budgets.tableQuota(senderBytes, 0, true);
        this.budgets = budgets;
        this.quota = () -> budgets.tableQuota(senderBytes, 0, false);
    }

    /** Returns the heap size and memory pressure, from which the leader chooses a {@link TableQuota}. */
    public NodeReport.Heap toReport() {
        // Measuring the groups takes a scan, and matters only once the senders are about to borrow memory.
        boolean mayBorrow =
                latestView.get().history().senders().bytes() > quota.get().senderBytes() / 2;
        return new NodeReport.Heap(budgets, mayBorrow ? recentStoreBytes() + rulesBytes() : 0, isUnderPressure);
    }

    public void register(HeapBudgets.Component component, LongSupplier usedBytes) {
        usageByComponent.put(component, usedBytes);
    }

    /** Registers the groups and the replicated tables as heap consumers. */
    public void registerState(Supplier<StateView> views) {
        latestView = views;
        register(
                HeapBudgets.Component.TRASH, () -> views.get().history().trash().bytes());
        register(
                HeapBudgets.Component.FAILURES,
                () -> views.get().history().failures().bytes());
        register(
                HeapBudgets.Component.SENDERS,
                () -> views.get().history().senders().bytes());
        register(
                HeapBudgets.Component.KEYS,
                () -> views.get().history().usedQuota().keys() * HeapBudgets.KEY_BYTES);
    }

    /**
     * Caps the budgets that metrics show for the trash, OTLP sender state and idempotency keys, because a flag or a
     * member with a smaller heap can lower them.
     */
    public synchronized void limitTableQuota(Supplier<TableQuota> limit) {
        Supplier<TableQuota> previous = quota;
        quota = () -> previous.get().min(limit.get());
    }

    private long budgetOf(HeapBudgets.Component component) {
        return switch (component) {
            case TRASH -> quota.get().trashBytes();

            case SENDERS -> quota.get().senderBytesMax();
            case KEYS -> quota.get().keys() * HeapBudgets.KEY_BYTES;
            default -> budgets.budgetOf(component);
        };
    }

    /**
     * Returns the heap usage of the groups and the rules, followed by that of the other components. Measuring the
     * groups iterates over all of them.
     */
    public List<ComponentUsage> componentUsages() {
        List<ComponentUsage> usages = new ArrayList<>();
        usages.add(new ComponentUsage("groups", "groups", this::storeBytes, budgets.groupBytes()));
        usages.add(new ComponentUsage("rules", "rules", this::rulesBytes, budgets.rulesBytesMax(0)));
        usageByComponent.forEach((component, used) ->
                usages.add(new ComponentUsage(component.label(), component.displayName(), used, budgetOf(component))));
        return usages;
    }

    /** Lists the largest heap consumers, as in "groups 30 MiB, the node itself 14 MiB". */
    @Override
    public String describe() {
        List<ComponentUsage> usages = componentUsages();
        usages.add(new ComponentUsage("", "the node itself", () -> HeapBudgets.BASE_BYTES, HeapBudgets.BASE_BYTES));
        return usages.stream()
                .map(usage -> Map.entry(usage.displayName, usage.usedBytes.getAsLong()))
                .filter(used -> used.getValue() > budgets.heapBytes() / 1000)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(LISTED_COMPONENTS_MAX)
                .map(used -> used.getKey() + " " + ByteCount.format(used.getValue()))
                .collect(Collectors.joining(", "));
    }

    @Override
    public long storeBytes() {
        return StoreSizeEstimator.estimateBytes(latestView.get());
    }

    /** Returns the estimated memory that neither the node itself nor the replicated state needs. */
    public long freeBytes() {
        return budgets.heapBytes() - HeapBudgets.BASE_BYTES - dataBytes() - rulesBytes();
    }

    /** Returns this node's budget for new rules. */
    public RulesBudget rulesBudget(String nodeName) {
        return new RulesBudget(nodeName, budgets.heapBytes(), dataBytes(), rulesBytes());
    }

    public Rules storedRules() {
        return latestView.get().rules().document();
    }

    private long dataBytes() {
        History history = latestView.get().history();
        TableQuota tables = history.usedQuota();
        return recentStoreBytes()
                + history.failures().bytes()
                + tables.trashBytes()
                + tables.senderBytes()
                + tables.keys() * HeapBudgets.KEY_BYTES;
    }

    private synchronized long rulesBytes() {
        Rules rules = storedRules();
        if (rules.hash() != estimatedRulesHash) {
            rulesBytes = RulesSizeEstimator.estimateBytes(rules);
            estimatedRulesHash = rules.hash();
        }
        return rulesBytes;
    }

    /** Spares frequent large pushes a scan of all groups, as long as they add few series. */
    private synchronized long recentStoreBytes() {
        long series = latestView.get().seriesCount();
        if (Math.abs(series - seriesAtScan) >= series / 100 || System.nanoTime() - scanNanos > SCAN_AGE_MAX.toNanos()) {
            storeBytesAtScan = storeBytes();
            seriesAtScan = series;
            scanNanos = System.nanoTime();
        }
        return storeBytesAtScan;
    }

    /**
     * Returns the memory used by requests, excluding parsers. Parsers reserve for the worst case, so one client that
     * sends large pushes could otherwise mask a full heap.
     */
    @Override
    public long requestBytes() {
        return usageByComponent.entrySet().stream()
                .filter(component ->
                        component.getKey().isRequestScoped() && component.getKey() != HeapBudgets.Component.PARSING)
                .mapToLong(component -> component.getValue().getAsLong())
                .sum();
    }

    @Override
    public boolean canShrinkTables() {
        return latestView.get().exceeds(quotaUnderPressure, Instant.now());
    }

    @Override
    public void setUnderPressure(boolean isUnderPressure) {
        this.isUnderPressure = isUnderPressure;
    }

    @Override
    public boolean isGroupMemorySignificant() {
        return storeBytes() >= budgets.heapBytes() / 10;
    }
}
