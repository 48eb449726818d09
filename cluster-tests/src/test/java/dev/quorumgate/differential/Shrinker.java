package dev.quorumgate.differential;

import com.google.protobuf.ByteString;
import dev.quorumgate.differential.wire.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Minimizes a request sequence that shows a difference, so that the cause is easier to see. */
final class Shrinker {
    private static final int TRIES_MAX = 150;

    private final SequenceRunner runner;
    private int tries;

    Shrinker(SequenceRunner runner) {
        this.runner = runner;
    }

    /**
     * Returns the result of a sequence with fewer requests or lines that differs in the same aspects, or the given
     * result if no shorter sequence does.
     */
    SequenceRunner.SequenceResult shrink(SequenceRunner.SequenceResult original)
            throws IOException, InterruptedException {
        SequenceRunner.SequenceResult best = original;
        boolean shorter = true;
        while (shorter) {
            shorter = false;
            for (List<Request> candidate :
                    generateCandidates(best.lastStep().requests().toList())) {
                if (tries++ > TRIES_MAX) {
                    return best;
                }
                SequenceRunner.SequenceResult result =
                        runner.run(best.lastStep().mode(), candidate);
                if (!result.hasNoFindings() && differingAspects(result).equals(differingAspects(original))) {
                    best = result;
                    shorter = true;
                    break;
                }
            }
        }
        return best;
    }

    private static List<ComparedAspect> differingAspects(SequenceRunner.SequenceResult result) {
        return result.findings().stream().map(Difference::aspect).toList();
    }

    private static List<List<Request>> generateCandidates(List<Request> requests) {
        List<List<Request>> candidates = new ArrayList<>();
        for (int i = 0; i < requests.size() - 1; i++) {
            List<Request> fewer = new ArrayList<>(requests);
            fewer.remove(i);
            candidates.add(fewer);
        }
        for (int i = 0; i < requests.size(); i++) {
            for (Request smaller : shrinkRequest(requests.get(i))) {
                List<Request> changed = new ArrayList<>(requests);
                changed.set(i, smaller);
                candidates.add(changed);
            }
        }
        return candidates;
    }

    private static List<Request> shrinkRequest(Request request) {
        if (request.header("Content-Encoding").isPresent()
                || request.header("Content-Type").isPresent()) {
            return request.headers().size() == 1 ? List.of() : variantsWithoutOneHeader(request);
        }
        List<Request> smaller = new ArrayList<>();
        List<String> lines =
                List.of(request.body().toString(StandardCharsets.ISO_8859_1).split("(?<=\n)", -1));
        for (int i = 0; i < lines.size() && lines.size() > 1; i++) {
            List<String> fewer = new ArrayList<>(lines);
            fewer.remove(i);
            smaller.add(request.withBody(ByteString.copyFrom(String.join("", fewer), StandardCharsets.ISO_8859_1)));
        }
        return smaller;
    }

    private static List<Request> variantsWithoutOneHeader(Request request) {
        List<Request> variants = new ArrayList<>();
        for (String header : request.headers()) {
            List<String> fewer = new ArrayList<>(request.headers());
            fewer.remove(header);
            variants.add(new Request(request.method(), request.target(), fewer, request.body()));
        }
        return variants;
    }
}
