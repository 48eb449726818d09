package dev.quorumgate.gateway.push;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.util.List;

/** The simulated effect of a multi-push request: its outcome, and the state view before and after. */
public record DryRun(List<Command.Push> pushes, Outcome outcome, StateView before, StateView after) {}
