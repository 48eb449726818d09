package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The request counts, known differences and unexpected differences (findings) of a differential test run. */
public final class Report {
    private final Map<String, Integer> requests = new TreeMap<>();
    private final Map<String, Integer> known = new LinkedHashMap<>();
    private final Map<String, String> findings = new LinkedHashMap<>();
    private int sequences;

    /**
     * Creates an empty report.
     *
     * @param table the known differences, all of which a long run should encounter
     */
    public Report(List<KnownDifference> table) {
        table.forEach(each -> known.put(each.name(), 0));
    }

    /** Counts a sequence, and returns whether it found a new kind of unexpected difference. */
    boolean add(Sequences.Verdict verdict) {
        sequences++;
        verdict.compared().forEach(step -> requests.merge(category(step), 1, Integer::sum));
        verdict.known().forEach(each -> known.merge(each.name(), 1, Integer::sum));
        return !verdict.isClean() && !findings.containsKey(kind(verdict));
    }

    /** Records a minimized finding. The report keeps one finding of each kind. */
    void keep(Sequences.Verdict pushgateway, long seed, Sequences.Verdict shrunk) {
        findings.put(kind(pushgateway), "seed " + seed + ", " + shrunk.found());
    }

    public int compared() {
        return requests.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns descriptions of the unexpected differences. */
    public List<String> findings() {
        return List.copyOf(findings.values());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        text.append(String.format(Locale.ROOT, "%,d requests compared in %,d sequences%n", compared(), sequences));
        requests.forEach((name, count) -> text.append(String.format(Locale.ROOT, "  %7d  %s%n", count, name)));
        text.append(String.format("known differences%n"));
        known.forEach((name, count) ->
                text.append(String.format(Locale.ROOT, "  %7s  %s%n", count == 0 ? "unused" : count.toString(), name)));
        text.append(String.format("%d kinds of other differences", findings.size()));
        return text.toString();
    }

    /**
     * Returns the category under which a request is counted: its method, its body format and the Pushgateway's status.
     */
    private static String category(Step step) {
        Request request = step.request();
        String content = "";
        if (request.pushes()) {
            content = request.isProtobuf() ? " protobuf" : " text";
            content += request.header("Content-Encoding").isPresent() ? " encoded" : "";
        }
        return request.method() + content + " → " + step.pushgateway().status();
    }

    /** Returns a deduplication key, which is equal for findings that probably have the same cause. */
    private static String kind(Sequences.Verdict verdict) {
        Step last = verdict.last();
        List<Aspect> aspects =
                verdict.findings().stream().map(Difference::aspect).toList();
        return last.mode() + " " + last.request().method() + aspects
                + last.quorumgate().status()
                + coarse(last.quorumgate().text()) + "/" + last.pushgateway().status()
                + coarse(last.pushgateway().text());
    }

    private static String coarse(String text) {
        String bare = text.replaceAll("[\"'].*?[\"']|[0-9]+", "");
        return bare.substring(0, Math.min(bare.length(), 60));
    }
}
