package dev.quorumgate.gateway.push;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.util.List;

/** The effect that a request with several pushes would have on a view. */
public record DryRun(List<Command.Push> pushes, Outcome outcome, StateView before, StateView after) {}
