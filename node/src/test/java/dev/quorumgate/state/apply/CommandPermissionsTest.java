package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.StoreLimits;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the state machine denies every write to another team's group. The HTTP permission checks usually come
 * first, but may use outdated rules.
 */
class CommandPermissionsTest {
    private static final GroupingKey TEAM_KEY = TestPushes.key("etl");
    private static final GroupingKey OTHER_TEAM = TestPushes.key("payroll");
    private static final StoreLimits LIMITS = StoreLimits.UNLIMITED;

    static Stream<Command> writesToOtherTeam() {
        Command.Push push = (Command.Push) TestPushes.put(OTHER_TEAM);
        Command.Push permitted = (Command.Push) TestPushes.put(TEAM_KEY);
        return Stream.of(
                push,
                new Command.PushGroups(List.of(permitted, push, permitted)),
                TestPushes.failure(OTHER_TEAM, "invalid"),
                new Command.RecordRefusal(OTHER_TEAM, Reason.of("invalid"), ""),
                new Command.Ping(
                        OTHER_TEAM,
                        Command.Signal.EXIT,
                        1,
                        0,
                        "",
                        "",
                        JobSettings.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        true,
                        LIMITS,
                        ""),
                new Command.Export(
                        OTHER_TEAM,
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        0,
                        false,
                        RefusedPoints.NONE,
                        true,
                        LIMITS,
                        1000,
                        ""),
                new Command.Delete(OTHER_TEAM),
                new Command.ChangeSeries(
                        OTHER_TEAM, Command.SeriesAction.DELETE, List.of(), OptionalLong.empty(), false),
                new Command.RestoreSeries(OTHER_TEAM, 1, true, LIMITS));
    }

    @ParameterizedTest
    @MethodSource("writesToOtherTeam")
    void deniesTeamAdminWritesToAnotherTeamsGroup(Command command) {
        TestReplica replica = new TestReplica();
        replica.run(TestRules.set("access: [{user: etl, match: '{job=\"etl\"}', may: admin}]"));

        Outcome outcome = replica.run(new Command.Request(command, List.of("etl"), Optional.empty()));

        assertThat(outcome).isInstanceOf(Outcome.Rejected.class).asString().contains("lacks the right", "payroll");
    }
}
