package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.random.RandomRequests;
import dev.quorumgate.differential.random.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Generates the random action sequences for the compatibility test from a seed. A sequence gets its own job if the
 * job's history can affect the result.
 */
final class ActionSequences {
    private static final int PUSH_SEQUENCES = 100;
    private static final int MIXED_PING_SEQUENCES = 200;
    private static final int JOB_SEQUENCES = 80;
    private static final int EXPORT_SEQUENCES = 30;
    private static final int LENGTH = 14;

    private final SeededRandom random;
    private final RandomPings pings;
    private final RandomRules rules;
    private int jobs;

    ActionSequences(long seed) {
        random = new SeededRandom(seed);
        pings = new RandomPings(random);
        rules = new RandomRules(random);
    }

    /** Returns suppliers for all action sequences. They are lazy, because OTLP exports contain the current time. */
    List<Supplier<List<Action>>> generateAll() {
        List<Supplier<List<Action>>> sequences = new ArrayList<>();
        sequences.addAll(Collections.nCopies(JOB_SEQUENCES, this::jobLifecycleSequence));
        sequences.addAll(Collections.nCopies(EXPORT_SEQUENCES, this::exportSequence));
        sequences.addAll(Collections.nCopies(PUSH_SEQUENCES, this::edgeCasePushSequence));
        RandomPings.allNameValueSuffixes()
                .forEach(pair -> sequences.add(() -> List.of(Action.ping(nextJobName(), pair))));
        sequences.addAll(Collections.nCopies(MIXED_PING_SEQUENCES, () -> List.of(pings.arbitraryPing(nextJobName()))));
        return sequences;
    }

    private List<Action> jobLifecycleSequence() {
        String job = nextJobName();
        JobActions actions = new JobActions(random, job);
        RandomExports exports = new RandomExports(random, job);
        List<Action> sequence = new ArrayList<>(List.of(rules.next(job, "apply"), actions.firstPush()));
        while (sequence.size() < LENGTH) {
            sequence.add(
                    switch (random.nextInt(14)) {
                        case 0, 1, 2 -> actions.randomPush();
                        case 3 -> pings.documentedPing(job);
                        case 4 -> exports.next();
                        case 5, 6 -> actions.randomDeletion();
                        case 7, 8, 9 -> actions.randomQuery();
                        case 10 -> rules.next(job, random.pick("apply", "apply --dry-run", "diff"));
                        default -> actions.randomCommand();
                    });
        }
        return sequence;
    }

    private List<Action> exportSequence() {
        String job = nextJobName();
        Stream<Action> rule = random.oneIn(3) ? Stream.of(rules.aggregationRuleCommand(job)) : Stream.empty();
        return Stream.concat(
                        rule,
                        Stream.generate(new RandomExports(random, job)::next).limit(LENGTH))
                .toList();
    }

    private List<Action> edgeCasePushSequence() {
        return RandomRequests.generate(random.nextInt(Integer.MAX_VALUE)).stream()
                .<Action>map(request -> new Action.Http(
                        request.isPush() ? ActionKind.PUSH : request.isWrite() ? ActionKind.DELETION : ActionKind.QUERY,
                        request))
                .toList();
    }

    /** Returns a new job name. No name is a substring of another, so a search matches only one job. */
    private String nextJobName() {
        return "job%04d".formatted(jobs++);
    }
}
