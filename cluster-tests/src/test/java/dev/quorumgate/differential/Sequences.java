package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Sends request sequences to Quorumgate and the Pushgateway, and evaluates each pair of responses against the known
 * differences.
 */
public final class Sequences implements AutoCloseable {
    private final List<KnownDifference> table;
    private final Map<Mode, Pair> pairs = new EnumMap<>(Mode.class);

    public Sequences(List<KnownDifference> table) {
        this.table = List.copyOf(table);
    }

    /**
     * The result of a request sequence. A sequence stops early when the gateways' states diverge, or at an unexpected
     * difference.
     *
     * @param compared the executed steps, in order
     * @param known the known differences that occurred
     * @param findings the differences in the last step that no known difference explains
     */
    public record Verdict(List<Step> compared, List<KnownDifference> known, List<Difference> findings) {
        boolean isClean() {
            return findings.isEmpty();
        }

        /** Returns the last executed step, which is the step that produced any findings. */
        Step last() {
            return compared.get(compared.size() - 1);
        }

        /**
         * Describes the unexpected differences and the requests that caused them, or returns an empty string if there
         * are none.
         */
        public String found() {
            if (isClean()) {
                return "";
            }
            StringBuilder text = new StringBuilder("in mode " + last().mode() + " these requests:");
            last().requests().forEach(request -> text.append("\n  ").append(request));
            findings.forEach(each -> text.append("\n  ").append(each));
            return text.toString();
        }
    }

    /** Runs a request sequence, starting with empty gateways. */
    public Verdict run(Mode mode, List<Request> requests) throws IOException, InterruptedException {
        Pair pair = pair(mode);
        List<Step> compared = new ArrayList<>();
        List<KnownDifference> met = new ArrayList<>();
        List<Request> sent = new ArrayList<>();
        try {
            for (Request request : requests) {
                List<Request> before = List.copyOf(sent);
                sent.add(request);
                Step step = pair.send(before, request);
                compared.add(step);
                List<Difference> differences = Comparison.of(step);
                List<KnownDifference> known = known(step, differences);
                List<Difference> findings = differences.stream()
                        .filter(each ->
                                known.stream().noneMatch(rule -> rule.aspects().contains(each.aspect())))
                        .toList();
                met.addAll(known);
                if (!findings.isEmpty() || haveDiverged(step, differences)) {
                    return new Verdict(compared, met, findings);
                }
            }
            return new Verdict(compared, met, List.of());
        } finally {
            pair.reset();
        }
    }

    /** Returns how many times a request has crashed a Pushgateway. */
    int restarts() {
        return pairs.values().stream().mapToInt(Pair::restarts).sum();
    }

    @Override
    public void close() {
        pairs.values().forEach(Pair::close);
    }

    /**
     * Returns whether the gateways' states may now differ. A text scrape may not reveal the divergence: if both reject
     * a push for different reasons, only one may record a failure for the group.
     */
    private static boolean haveDiverged(Step step, List<Difference> differences) {
        return differences.stream()
                .map(Difference::aspect)
                .anyMatch(each -> each == Aspect.SHOWN
                        || (step.request().writes() && (each == Aspect.STATUS || each == Aspect.BODY)));
    }

    private List<KnownDifference> known(Step step, List<Difference> differences) {
        if (differences.isEmpty()) {
            return List.of();
        }
        return table.stream()
                .filter(rule ->
                        differences.stream().anyMatch(each -> rule.aspects().contains(each.aspect()))
                                && rule.when().test(step))
                .toList();
    }

    private Pair pair(Mode mode) throws IOException, InterruptedException {
        Pair pair = pairs.get(mode);
        if (pair == null) {
            pair = Pair.start(mode);
            pairs.put(mode, pair);
        }
        return pair;
    }
}
