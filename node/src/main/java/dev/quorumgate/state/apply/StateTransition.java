package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.StateView;
import java.util.List;

/**
 * The result of a batch.
 *
 * @param next the view after it
 * @param outcomes one for each command, in their order
 * @param steps the work that it took, as {@link EntryWorkMeter} counts it
 */
public record StateTransition(StateView next, List<Outcome> outcomes, long steps) {}
