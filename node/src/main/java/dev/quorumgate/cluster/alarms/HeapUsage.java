package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.StateView;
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
public final class HeapUsage implements HeapMonitor.Contents {
    private static final int NAMED_MAX = 4;

    private final HeapBudgets plan;
    private final TableQuota tightQuota;
    private final Map<HeapBudgets.Part, LongSupplier> parts = new ConcurrentSkipListMap<>();
    private volatile Supplier<StateView> latest = () -> StateView.EMPTY;
    private volatile Supplier<TableQuota> quota;
    private volatile boolean isTight;

    /**
     * The heap usage and budget of one component.
     *
     * @param label the component's name as a metric label value
     * @param words the component's human-readable name
     */
    public record Holder(String label, String words, LongSupplier usedBytes, long shareBytes) {}

    /**
     * Creates an instance with no registered components.
     *
     * @param senderBytes the value of {@code --otlp.sender-memory}
     */
    public HeapUsage(HeapBudgets plan, long senderBytes) {
        this.tightQuota = plan.tables(senderBytes, true);
        this.plan = plan;
        this.quota = () -> plan.tables(senderBytes, false);
    }

    /** Returns the heap size and memory pressure, from which the leader chooses a {@link TableQuota}. */
    public NodeReport.Heap report() {
        return new NodeReport.Heap(plan, isTight);
    }

    public void add(HeapBudgets.Part part, LongSupplier usedBytes) {
        parts.put(part, usedBytes);
    }

    /** Registers the groups and the replicated tables (trash, OTLP senders and idempotency keys) as heap consumers. */
    public void addState(Supplier<StateView> views) {
        latest = views;
        add(HeapBudgets.Part.TRASH, () -> views.get().history().trash().bytes());
        add(HeapBudgets.Part.SENDERS, () -> views.get().history().senders().bytes());
        add(HeapBudgets.Part.KEYS, () -> views.get().history().usedQuota().keys() * HeapBudgets.KEY_BYTES);
    }

    /**
     * Adds an upper bound on the reported budgets of the replicated tables, which other members and flags may lower.
     */
    public synchronized void limitTables(Supplier<TableQuota> limit) {
        Supplier<TableQuota> before = quota;
        quota = () -> before.get().min(limit.get());
    }

    private long shareOf(HeapBudgets.Part part) {
        return switch (part) {
            case TRASH -> quota.get().trashBytes();
            case SENDERS -> quota.get().senderBytes();
            case KEYS -> quota.get().keys() * HeapBudgets.KEY_BYTES;
            default -> plan.bytesOf(part);
        };
    }

    /**
     * Returns the heap usage of the groups, followed by that of the other components. Measuring the groups iterates
     * over all of them.
     */
    public List<Holder> holders() {
        List<Holder> holders = new ArrayList<>();
        holders.add(new Holder("groups", "groups", this::storeBytes, plan.groupBytes()));
        parts.forEach((part, used) -> holders.add(new Holder(part.label(), part.words(), used, shareOf(part))));
        return holders;
    }

    /** Lists the largest heap consumers, as in "groups 30 MiB, the node itself 14 MiB". */
    @Override
    public String describe() {
        List<Holder> holders = holders();
        holders.add(new Holder("", "the node itself", () -> HeapBudgets.BASE_BYTES, HeapBudgets.BASE_BYTES));
        return holders.stream()
                .map(holder -> Map.entry(holder.words, holder.usedBytes.getAsLong()))
                .filter(used -> used.getValue() > plan.heapBytes() / 1000)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(NAMED_MAX)
                .map(used -> used.getKey() + " " + ByteCount.text(used.getValue()))
                .collect(Collectors.joining(", "));
    }

    @Override
    public long storeBytes() {
        return StoreSizeEstimator.of(latest.get());
    }

    /**
     * Returns the memory used by requests, excluding parsers. Parsers reserve for the worst case, so one client that
     * sends large pushes could otherwise mask a full heap.
     */
    @Override
    public long requestBytes() {
        return parts.entrySet().stream()
                .filter(part -> part.getKey().isOfRequests() && part.getKey() != HeapBudgets.Part.PARSING)
                .mapToLong(part -> part.getValue().getAsLong())
                .sum();
    }

    @Override
    public boolean tablesCanShrink() {
        return !latest.get().history().usedQuota().fitsInto(tightQuota);
    }

    @Override
    public void setTight(boolean isTight) {
        this.isTight = isTight;
    }

    @Override
    public boolean groupsMatter() {
        return storeBytes() >= plan.heapBytes() / 10;
    }
}
