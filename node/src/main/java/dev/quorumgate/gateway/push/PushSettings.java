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
 * @param senderBytesMax the room for all that the cluster remembers about the senders of exports
 */
public record PushSettings(
        NameRules names, PushRules rules, boolean dropsTimestamps, int bodyBytesMax, long senderBytesMax) {
    public static PushSettings of(NodeConfig.Push push, NodeConfig.Limits limits, NodeConfig.Otlp otlp) {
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
                push.bodyBytesMax(),
                otlp.senderBytes());
    }
}
