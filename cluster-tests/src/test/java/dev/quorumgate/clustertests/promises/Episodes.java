package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.random.Chance;
import dev.quorumgate.differential.random.RandomRequests;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Generates the random action sequences for the compatibility test from a seed. A sequence gets its own job if the
 * job's history can affect the result.
 */
final class Episodes {
    private static final int OF_PUSHES = 100;
    private static final int OF_MIXED_PINGS = 200;
    private static final int OF_JOBS = 80;
    private static final int OF_EXPORTS = 30;
    private static final int LENGTH = 14;

    private final Chance chance;
    private final RandomPings pings;
    private final RandomRules rules;
    private int jobs;

    Episodes(long seed) {
        chance = new Chance(seed);
        pings = new RandomPings(chance);
        rules = new RandomRules(chance);
    }

    /** Returns suppliers for all action sequences. They are lazy, because OTLP exports contain the current time. */
    List<Supplier<List<Action>>> all() {
        List<Supplier<List<Action>>> all = new ArrayList<>();
        all.addAll(Collections.nCopies(OF_JOBS, this::lifeOfJob));
        all.addAll(Collections.nCopies(OF_EXPORTS, this::exports));
        all.addAll(Collections.nCopies(OF_PUSHES, this::oddPushes));
        RandomPings.allPairs().forEach(pair -> all.add(() -> List.of(Action.ping(newJob(), pair))));
        all.addAll(Collections.nCopies(OF_MIXED_PINGS, () -> List.of(pings.mixed(newJob()))));
        return all;
    }

    private List<Action> lifeOfJob() {
        String job = newJob();
        JobActions actions = new JobActions(chance, job);
        RandomExports exports = new RandomExports(chance, job);
        List<Action> episode = new ArrayList<>(List.of(rules.next(job, "apply"), actions.firstPush()));
        while (episode.size() < LENGTH) {
            episode.add(
                    switch (chance.below(14)) {
                        case 0, 1, 2 -> actions.push();
                        case 3 -> pings.plain(job);
                        case 4 -> exports.next();
                        case 5, 6 -> actions.deletion();
                        case 7, 8, 9 -> actions.query();
                        case 10 -> rules.next(job, chance.of("apply", "apply --dry-run", "diff"));
                        default -> actions.command();
                    });
        }
        return episode;
    }

    private List<Action> exports() {
        String job = newJob();
        Stream<Action> rule = chance.oneIn(3) ? Stream.of(rules.forTotals(job)) : Stream.empty();
        return Stream.concat(
                        rule,
                        Stream.generate(new RandomExports(chance, job)::next).limit(LENGTH))
                .toList();
    }

    private List<Action> oddPushes() {
        return RandomRequests.of(chance.below(Integer.MAX_VALUE)).stream()
                .<Action>map(request -> new Action.Http(
                        request.pushes() ? Kind.PUSH : request.writes() ? Kind.DELETION : Kind.QUERY, request))
                .toList();
    }

    /** Returns a new job name. No name is a substring of another, so a search matches only one job. */
    private String newJob() {
        return "job%04d".formatted(jobs++);
    }
}
