package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The request counts, known differences and unexpected differences (findings) of a differential test run. */
public final class DifferentialReport {
    private final Map<String, Integer> requestCounts = new TreeMap<>();
    private final Map<String, Integer> knownCounts = new LinkedHashMap<>();
    private final Map<String, String> findings = new LinkedHashMap<>();
    private int sequenceCount;

    /**
     * Creates an empty report.
     *
     * @param table the known differences, all of which a long run should encounter
     */
    public DifferentialReport(List<KnownDifference> table) {
        table.forEach(each -> knownCounts.put(each.name(), 0));
    }

    /** Counts a sequence, and returns whether it found a new kind of unexpected difference. */
    boolean recordSequence(SequenceRunner.SequenceResult result) {
        sequenceCount++;
        result.steps().forEach(step -> requestCounts.merge(requestCategory(step), 1, Integer::sum));
        result.knownDifferences().forEach(each -> knownCounts.merge(each.name(), 1, Integer::sum));
        return !result.hasNoFindings() && !findings.containsKey(deduplicationKey(result));
    }

    /** Records a minimized finding. The report keeps one finding of each kind. */
    void recordFinding(SequenceRunner.SequenceResult original, long seed, SequenceRunner.SequenceResult shrunk) {
        findings.put(deduplicationKey(original), "seed " + seed + ", " + shrunk.describeFindings());
    }

    public int requestCount() {
        return requestCounts.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns descriptions of the unexpected differences. */
    public List<String> findings() {
        return List.copyOf(findings.values());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        text.append(
                String.format(Locale.ROOT, "%,d requests compared in %,d sequences%n", requestCount(), sequenceCount));
        requestCounts.forEach((name, count) -> text.append(String.format(Locale.ROOT, "  %7d  %s%n", count, name)));
        text.append(String.format("known differences%n"));
        knownCounts.forEach((name, count) ->
                text.append(String.format(Locale.ROOT, "  %7s  %s%n", count == 0 ? "unused" : count.toString(), name)));
        text.append(String.format("%d kinds of other differences", findings.size()));
        return text.toString();
    }

    /**
     * Returns the category under which a request is counted: its method, its body format and the Pushgateway's status.
     */
    private static String requestCategory(SequenceStep step) {
        Request request = step.request();
        String content = "";
        if (request.isPush()) {
            content = request.isProtobuf() ? " protobuf" : " text";
            content += request.header("Content-Encoding").isPresent() ? " encoded" : "";
        }
        return request.method() + content + " → " + step.pushgateway().status();
    }

    /** Returns a deduplication key, which is equal for findings that probably have the same cause. */
    private static String deduplicationKey(SequenceRunner.SequenceResult result) {
        SequenceStep last = result.lastStep();
        List<ComparedAspect> aspects =
                result.findings().stream().map(Difference::aspect).toList();
        return last.mode() + " " + last.request().method() + aspects
                + last.quorumgate().status()
                + normalizeMessage(last.quorumgate().text()) + "/"
                + last.pushgateway().status()
                + normalizeMessage(last.pushgateway().text());
    }

    private static String normalizeMessage(String text) {
        String normalized = text.replaceAll("[\"'].*?[\"']|[0-9]+", "");
        return normalized.substring(0, Math.min(normalized.length(), 60));
    }
}
