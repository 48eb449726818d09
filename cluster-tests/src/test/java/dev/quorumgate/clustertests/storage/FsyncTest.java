package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: nothing counts as stored before its fsync has returned.
 *
 * <p>Method: block or trace the system call. Unlike {@link PowerLossTest}, this needs no root privileges.
 */
@ClusterTest
class FsyncTest {
    private static final String SHORT_TIMEOUT = "--push.timeout=2s";
    private static final Pattern RENAME = Pattern.compile("rename\\w*\\(.*?\"(.+?)\".*?\"(.+?)\".* = 0");

    /** Matches Quorumgate's temporary files. Ratis and RocksDB follow their own sync rules. */
    private static final Pattern TEMPORARY = Pattern.compile(".*\\.(next|part|unfinished)");

    @Test
    void pushWaitsForFsync(TestRun run) throws Exception {
        FaultyDisks disks = FaultyDisks.create(run);
        ClusterNode node = run.cluster()
                .flags(SHORT_TIMEOUT)
                .commandPrefix("n1", disks.commandPrefix("n1"))
                .startSingle("n1");

        assertPushWaitsForFsync(List.of(node), node, disks);
    }

    @Tag("long")
    @Test
    void pushWaitsForFsyncOnQuorum(TestRun run) throws Exception {
        FaultyDisks disks = FaultyDisks.create(run);
        TestCluster cluster = disks.installIn(run.cluster())
                .flags(SHORT_TIMEOUT, TestCluster.LONG_ELECTION_TIMEOUT)
                .start();

        for (ClusterNode healthy : cluster.allNodes()) {
            assertPushWaitsForFsync(cluster.nodesExcept(healthy), cluster.leader(), disks);
        }
    }

    private static void assertPushWaitsForFsync(List<ClusterNode> hanging, ClusterNode target, FaultyDisks disks)
            throws Exception {
        Await.until(
                "a push is stored",
                () -> target.gateway().push("/job/a", "m 1\n").status() == 200);
        for (ClusterNode node : hanging) {
            disks.hang(node);
        }

        assertThat(target.gateway().push("/job/a", "m 2\n").status()).isEqualTo(504);

        for (ClusterNode node : hanging) {
            disks.heal(node);
        }
    }

    @Test
    void syncsFileBeforeRenameAndDirectoryAfterRename(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("strace"), "skipped: the program 'strace' is missing");
        Path traces = run.directory("traces");
        Path backups = run.directory("backups");
        List<String> tracer = List.of(
                "strace",
                "-D",
                "-ff",
                "-y",
                "-qq",
                "--seccomp-bpf",
                "-esignal=none",
                "-etrace=fsync,/^rename",
                "-o" + traces.resolve("thread"));
        TestCluster cluster = run.cluster()
                .nodes(1)
                .commandPrefix("n1", tracer)
                .flags("--backup.path=" + backups)
                .start();
        ClusterNode node = cluster.node("n1");
        assertThat(node.gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);

        List<String> save = new ArrayList<>(tracer);
        save.addAll(cluster.cli()
                .buildCommand(
                        "backup",
                        "save",
                        run.directory("saved") + "/manual.qgb",
                        "--endpoints=" + node.address().admin(),
                        "--timeout=" + Cli.TIMEOUT));
        Shell.runChecked(save);
        Await.until(
                "a scheduled backup exists",
                () -> Directories.listRecursively(backups).toString().contains(".qgb"));
        assertThat(node.process().stop()).isZero();

        List<String> renamed = new ArrayList<>();
        for (Path thread : Directories.listRecursively(traces)) {
            renamed.addAll(assertRenamesAreSynced(Files.readAllLines(thread)));
        }
        run.logNote("renamed: " + renamed);
        assertThat(renamed).contains("raft-meta", "manual.qgb").anyMatch(name -> name.startsWith("snapshot."));
    }

    /** Checks the system calls of one thread, and returns the new names of its temporary files. */
    private static List<String> assertRenamesAreSynced(List<String> calls) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            Matcher rename = RENAME.matcher(calls.get(i));
            if (rename.matches() && TEMPORARY.matcher(rename.group(1)).matches()) {
                Path target = Path.of(rename.group(2));
                assertThat(i > 0 ? calls.get(i - 1) : "")
                        .as("the call before %s", calls.get(i))
                        .startsWith("fsync")
                        .contains(rename.group(1) + ">");
                assertThat(i + 1 < calls.size() ? calls.get(i + 1) : "")
                        .as("the call after %s", calls.get(i))
                        .startsWith("fsync")
                        .contains(target.getParent() + ">");
                names.add(target.getFileName().toString());
            }
        }
        return names;
    }
}
