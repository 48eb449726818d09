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

/** Reports what holds the heap, by the estimates that the parts of the {@link HeapBudgets} keep. Thread-safe. */
public final class HeapUsage implements HeapMonitor.Contents {
    private static final int NAMED_MAX = 4;

    private final HeapBudgets plan;
    private final TableQuota tightQuota;
    private final Map<HeapBudgets.Part, LongSupplier> parts = new ConcurrentSkipListMap<>();
    private volatile Supplier<StateView> latest = () -> StateView.EMPTY;
    private volatile Supplier<TableQuota> quota;
    private volatile boolean isTight;

    /**
     * The memory of one part.
     *
     * @param label its name as the value of a label
     * @param words its name in a sentence
     */
    public record Holder(String label, String words, LongSupplier usedBytes, long shareBytes) {}

    /** @param senderBytes the value of {@code --otlp.sender-memory} */
    public HeapUsage(HeapBudgets plan, long senderBytes) {
        this.tightQuota = plan.tables(senderBytes, true);
        this.plan = plan;
        this.quota = () -> plan.tables(senderBytes, false);
    }

    /** Returns what the leader needs to know of this heap to choose a {@link TableQuota}. */
    public NodeReport.Heap report() {
        return new NodeReport.Heap(plan, isTight);
    }

    public void add(HeapBudgets.Part part, LongSupplier usedBytes) {
        parts.put(part, usedBytes);
    }

    /** Adds the groups and the replicated tables. */
    public void addState(Supplier<StateView> views) {
        latest = views;
        add(HeapBudgets.Part.TRASH, () -> views.get().history().trash().bytes());
        add(HeapBudgets.Part.SENDERS, () -> views.get().history().senders().bytes());
        add(HeapBudgets.Part.KEYS, () -> views.get().history().usedQuota().keys() * HeapBudgets.KEY_BYTES);
    }

    /** Adds a limit for the shares of the replicated tables, which other members and flags may lower. */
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

    /** Returns the groups, and then the other parts. To measure the groups visits each of them. */
    public List<Holder> holders() {
        List<Holder> holders = new ArrayList<>();
        holders.add(new Holder("groups", "groups", this::storeBytes, plan.groupBytes()));
        parts.forEach((part, used) -> holders.add(new Holder(part.label(), part.words(), used, shareOf(part))));
        return holders;
    }

    /** Names the largest parts, as in "groups 30 MiB, the node itself 14 MiB". */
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

    /** Parsers reserve for the worst case, which would hide a full heap from one client that sends large pushes. */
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
