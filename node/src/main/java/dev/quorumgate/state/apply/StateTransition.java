package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.StateView;
import java.util.List;

/**
 * The result of applying a batch of commands to a state view.
 *
 * @param next the view after the batch
 * @param outcomes one outcome per command, in command order
 * @param steps the work units used, as counted by {@link EntryWorkLimiter}
 */
public record StateTransition(StateView next, List<Outcome> outcomes, long steps) {}
