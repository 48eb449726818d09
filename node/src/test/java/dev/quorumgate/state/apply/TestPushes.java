package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LimitExceededException;
import dev.quorumgate.state.command.PushCommands;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.rules.StoreLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Factory methods for the grouping keys, metrics and push commands used in tests. */
public final class TestPushes {
    private TestPushes() {}

    /** Returns a grouping key with the given job and additional labels, passed as alternating names and values. */
    public static GroupingKey key(String job, String... labels) {
        Map<String, String> labelMap = new TreeMap<>(Map.of("job", job));
        for (int i = 0; i < labels.length; i += 2) {
            labelMap.put(labels[i], labels[i + 1]);
        }
        return GroupingKey.of(labelMap);
    }

    public static PushedFamily family(String name, MetricType type, PushedMetric... metrics) {
        return new PushedFamily(FamilyMetadata.of(name, type), List.of(metrics));
    }

    public static PushedFamily gaugeWithHelp(String name, String help, PushedMetric... metrics) {
        return new PushedFamily(
                new FamilyMetadata(name, MetricType.GAUGE, Optional.of(help), Optional.empty()), List.of(metrics));
    }

    /** Returns a metric with the given labels, passed as alternating names and values. */
    public static PushedMetric metric(int value, String... labels) {
        List<Label> pairs = new ArrayList<>();
        for (int i = 0; i < labels.length; i += 2) {
            pairs.add(new Label(labels[i], labels[i + 1]));
        }
        return new PushedMetric(pairs, new byte[] {(byte) 0xF8, 1, (byte) (value & 0x7F)}, Optional.empty(), true);
    }

    public static Command put(GroupingKey key, PushedFamily... families) {
        return command(key, Command.Scope.GROUP, PushPolicy.CHECKED, "test", families);
    }

    public static Command post(GroupingKey key, PushedFamily... families) {
        return command(key, Command.Scope.NAMED_FAMILIES, PushPolicy.CHECKED, "test", families);
    }

    public static Command putUnchecked(GroupingKey key, PushedFamily... families) {
        return command(key, Command.Scope.GROUP, PushPolicy.UNCHECKED, "test", families);
    }

    /** Builds the command for a push, which must be within the push size limits. */
    public static Command command(
            GroupingKey key, Command.Scope scope, PushPolicy rules, String source, PushedFamily... families) {
        try {
            return PushCommands.buildCommand(key, List.of(families), scope, rules, source);
        } catch (LimitExceededException e) {
            throw new IllegalArgumentException(e);
        }
    }

    public static Command failure(GroupingKey key, String reason) {
        return new Command.RecordFailure(key, new Reason(reason), StoreLimits.UNLIMITED, "test");
    }

    /** Creates a restore command with the consistency checks and limits of a push. */
    public static Command.Restore restore(List<GroupingKey> keys, PushPolicy policy) {
        return new Command.Restore(keys, policy.checked(), policy.storeLimits());
    }
}
