package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.random.SeededRandom;
import dev.quorumgate.differential.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fixed actions that cover the routes and CLI commands that report on a whole node. They need fresh nodes, because a
 * wipe keeps the trash and run histories.
 */
final class NodeWideActions {
    private static final String RULES = """
            rules:
              - {match: 'job="tour"', schedule: '0 3 * * *', grace: 1h, expire_after: 7d, max_groups: 9, max_series: 99}
            """;
    private static final String ROUTES = """
            / /groups /refused /trash /rules /cluster /status /docs /metrics
            /-/healthy /-/healthy?scope=process /-/ready /-/leader /api/v1/status /api/v1/metrics
            /api/v2/status /api/v2/cluster /api/v2/groups /api/v2/jobs /api/v2/jobs?state=failing
            /api/v2/refused-pushes /api/v2/trash""";
    private static final String COMMANDS = """
            status
            health --wait 60s
            version
            doctor
            top --limit 5
            verify
            member list
            leader show
            leader transfer n1
            undrain n1
            alarm list
            snapshot create
            job list --state failing
            job refused
            rules get
            group restore --all --dry-run
            wipe --dry-run
            backup save BACKUP
            backup inspect BACKUP
            backup verify BACKUP
            """;

    private NodeWideActions() {}

    /** Returns the actions that every build must accept. */
    static List<Action> successfulActions() {
        JobActions job = new JobActions(new SeededRandom(0), "tour");
        List<Action> actions = new ArrayList<>(List.of(
                new Action.Command(ActionKind.RULE_FILE, "rules apply FILE", RULES),
                job.firstPush(),
                Action.ping("tour", "/start"),
                Action.ping("tour", "/0"),
                new Action.Http(ActionKind.PING, Request.post("/ping/job/tour/3", "no space")),
                new RandomExports(new SeededRandom(0), "service").next(),
                Action.command("group delete-series --job tour --match views_total --yes")));
        Stream.of(ROUTES.split("\\s")).map(Action::get).forEach(actions::add);
        COMMANDS.lines().map(Action::command).forEach(actions::add);
        return actions;
    }

    /** Returns actions that fail, to compare exit codes and to populate the refused push lists and metrics. */
    static List<Action> failingActions() {
        return List.of(
                new Action.Http(ActionKind.PUSH, Request.put("/metrics/job/wrong", "no number\n")),
                Action.get("/api/v2/groups?sort=none"),
                Action.command("group get --job none"),
                Action.command("leader transfer n9"),
                Action.command("member remove n1 --dry-run"),
                Action.command("wipe --cluster-id wrong"),
                Action.command("import URL --dry-run"),
                Action.command("backup verify BACKUP"));
    }
}
