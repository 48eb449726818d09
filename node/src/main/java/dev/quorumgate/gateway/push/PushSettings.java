package dev.quorumgate.gateway.push;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.rules.StoreLimits;

/**
 * The push settings from this node's flags.
 *
 * @param nameRules the rules for valid metric and label names
 * @param rules the checks and limits for pushes, which are replicated with each push
 * @param dropsTimestamps true to strip sample timestamps, false to reject pushes that have them
 * @param bodyBytesMax the maximum body size, before and after decompression
 * @param senderBytesMax the maximum size of the cluster's state about OTLP senders
 */
public record PushSettings(
        NameRules nameRules, PushPolicy rules, boolean dropsTimestamps, int bodyBytesMax, long senderBytesMax) {
    public static PushSettings of(NodeConfig.Push push, NodeConfig.Limits limits, NodeConfig.Otlp otlp) {
        return new PushSettings(
                push.utf8Names() ? NameRules.UTF8 : NameRules.LEGACY,
                new PushPolicy(
                        push.checksConsistency(),
                        new PushLimits(
                                limits.seriesPerPush(),
                                limits.labels(),
                                limits.labelNameBytes(),
                                limits.labelValueBytes()),
                        new StoreLimits(limits.groups(), limits.series())),
                push.dropsTimestamps(),
                push.bodyBytesMax(),
                otlp.senderBytes());
    }
}
