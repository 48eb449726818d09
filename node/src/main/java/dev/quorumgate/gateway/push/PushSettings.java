package dev.quorumgate.gateway.push;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushRules;
import dev.quorumgate.state.rules.StoreLimits;

/**
 * What the flags of this node say about pushes.
 *
 * @param names which names metrics and labels may have
 * @param rules what pushes are checked against; they travel with each push
 * @param dropsTimestamps whether the timestamps of samples are removed; otherwise a push with one is refused
 * @param bodyBytesMax how large a body may be, before and after decompression
 */
public record PushSettings(NameRules names, PushRules rules, boolean dropsTimestamps, int bodyBytesMax) {
    public static PushSettings of(NodeConfig.Push push, NodeConfig.Limits limits) {
        return new PushSettings(
                push.utf8Names() ? NameRules.UTF8 : NameRules.LEGACY,
                new PushRules(
                        push.checked(),
                        new PushLimits(
                                limits.seriesPerPush(),
                                limits.labels(),
                                limits.labelNameBytes(),
                                limits.labelValueBytes()),
                        new StoreLimits(limits.groups(), limits.series())),
                push.dropsTimestamps(),
                push.bodyBytesMax());
    }
}
