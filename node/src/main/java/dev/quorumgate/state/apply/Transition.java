package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.EntryWork;
import dev.quorumgate.state.view.Groups;
import java.util.List;

/**
 * The result of a batch.
 *
 * @param next the view after it
 * @param outcomes one for each command, in their order
 * @param steps the work that it took, as {@link EntryWork} counts it
 */
public record Transition(Groups next, List<Outcome> outcomes, long steps) {}
