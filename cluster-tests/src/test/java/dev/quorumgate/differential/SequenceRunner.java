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
public final class SequenceRunner implements AutoCloseable {
    private final List<KnownDifference> table;
    private final Map<GatewayMode, GatewayPair> pairs = new EnumMap<>(GatewayMode.class);

    public SequenceRunner(List<KnownDifference> table) {
        this.table = List.copyOf(table);
    }

    /**
     * The result of a request sequence. A sequence stops early when the gateways' states diverge, or at an unexpected
     * difference.
     *
     * @param steps the executed steps, in order
     * @param knownDifferences the known differences that occurred
     * @param findings the differences in the last step that no known difference explains
     */
    public record SequenceResult(
            List<SequenceStep> steps, List<KnownDifference> knownDifferences, List<Difference> findings) {
        boolean hasNoFindings() {
            return findings.isEmpty();
        }

        /** Returns the last executed step, which is the step that produced any findings. */
        SequenceStep lastStep() {
            return steps.get(steps.size() - 1);
        }

        /**
         * Describes the unexpected differences and the requests that caused them, or returns an empty string if there
         * are none.
         */
        public String describeFindings() {
            if (hasNoFindings()) {
                return "";
            }
            StringBuilder text = new StringBuilder("in mode " + lastStep().mode() + " these requests:");
            lastStep().requests().forEach(request -> text.append("\n  ").append(request));
            findings.forEach(each -> text.append("\n  ").append(each));
            return text.toString();
        }
    }

    /** Runs a request sequence, starting with empty gateways. */
    public SequenceResult run(GatewayMode mode, List<Request> requests) throws IOException, InterruptedException {
        GatewayPair pair = getOrStartPair(mode);
        List<SequenceStep> steps = new ArrayList<>();
        List<KnownDifference> encountered = new ArrayList<>();
        List<Request> sent = new ArrayList<>();
        try {
            for (Request request : requests) {
                List<Request> before = List.copyOf(sent);
                sent.add(request);
                SequenceStep step = pair.send(before, request);
                steps.add(step);
                List<Difference> differences = StepComparison.findDifferences(step);
                List<KnownDifference> matching = findKnownDifferences(step, differences);
                List<Difference> findings = differences.stream()
                        .filter(each -> matching.stream()
                                .noneMatch(rule -> rule.aspects().contains(each.aspect())))
                        .toList();
                encountered.addAll(matching);
                if (!findings.isEmpty() || haveDiverged(step, differences)) {
                    return new SequenceResult(steps, encountered, findings);
                }
            }
            return new SequenceResult(steps, encountered, List.of());
        } finally {
            pair.reset();
        }
    }

    /** Returns how many times a request has crashed a Pushgateway. */
    int restartCount() {
        return pairs.values().stream().mapToInt(GatewayPair::restartCount).sum();
    }

    @Override
    public void close() {
        pairs.values().forEach(GatewayPair::close);
    }

    /**
     * Returns whether the gateways' states may now differ. A text scrape may not reveal the divergence: if both reject
     * a push for different reasons, only one may record a failure for the group.
     */
    private static boolean haveDiverged(SequenceStep step, List<Difference> differences) {
        return differences.stream()
                .map(Difference::aspect)
                .anyMatch(each -> each == ComparedAspect.SHOWN
                        || (step.request().isWrite()
                                && (each == ComparedAspect.STATUS || each == ComparedAspect.BODY)));
    }

    private List<KnownDifference> findKnownDifferences(SequenceStep step, List<Difference> differences) {
        if (differences.isEmpty()) {
            return List.of();
        }
        return table.stream()
                .filter(rule ->
                        differences.stream().anyMatch(each -> rule.aspects().contains(each.aspect()))
                                && rule.condition().test(step))
                .toList();
    }

    private GatewayPair getOrStartPair(GatewayMode mode) throws IOException, InterruptedException {
        GatewayPair pair = pairs.get(mode);
        if (pair == null) {
            pair = GatewayPair.start(mode);
            pairs.put(mode, pair);
        }
        return pair;
    }
}
