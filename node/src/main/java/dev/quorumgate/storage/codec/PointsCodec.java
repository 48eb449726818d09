package dev.quorumgate.storage.codec;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.proto.log.Export;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Encodes and decodes the data points of an OTLP export, and the process details and warnings that accompany them. */
public final class PointsCodec {
    private static final int NUMBERS_PER_STREAM = 4;
    private static final int NUMBERS_PER_PLACE = 3;

    private PointsCodec() {}

    static Export.Points encode(Command.Points points) {
        Export.Points.Builder encoded = Export.Points.newBuilder()
                .setFamily(FamilyCodec.encode(points.family()))
                .setUpDownCounter(points.isUpDownCounter())
                .setMerged(points.hasMergedPoints())
                .setTemporality(
                        Export.Points.Temporality.valueOf(points.temporality().name()));
        points.streams()
                .forEach(stream -> encoded.addStreams(stream.sender())
                        .addStreams(stream.id())
                        .addStreams(stream.startNanos())
                        .addStreams(stream.timeNanos()));
        points.pointKeys()
                .forEach(pointKey -> encoded.addPlaces(pointKey.seriesHash())
                        .addPlaces(pointKey.startNanos())
                        .addPlaces(pointKey.timeNanos()));
        return encoded.build();
    }

    /**
     * Decodes the data points of one metric.
     *
     * @throws IOException if the message contains values that this version never writes
     */
    static Command.Points decode(Export.Points points) throws IOException {
        List<StreamIds> streams = new ArrayList<>();
        for (int i = 0; i + NUMBERS_PER_STREAM <= points.getStreamsCount(); i += NUMBERS_PER_STREAM) {
            streams.add(new StreamIds(
                    points.getStreams(i),
                    points.getStreams(i + 1),
                    points.getStreams(i + 2),
                    points.getStreams(i + 3)));
        }
        List<DataPointKey> pointKeys = new ArrayList<>();
        for (int i = 0; i + NUMBERS_PER_PLACE <= points.getPlacesCount(); i += NUMBERS_PER_PLACE) {
            pointKeys.add(new DataPointKey(points.getPlaces(i), points.getPlaces(i + 1), points.getPlaces(i + 2)));
        }
        try {
            return new Command.Points(
                    FamilyCodec.decode(points.getFamily()),
                    ExportedFamily.Temporality.valueOf(points.getTemporality().name()),
                    streams,
                    pointKeys,
                    points.getUpDownCounter(),
                    points.getMerged());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static dev.quorumgate.proto.log.RefusedPoints encode(RefusedPoints refused) {
        return dev.quorumgate.proto.log.RefusedPoints.newBuilder()
                .setCount(refused.count())
                .addAllReasons(refused.reasons().stream().map(Reason::text).toList())
                .addAllTypedReasons(
                        refused.reasons().stream().noneMatch(Reason::isTyped)
                                ? List.of()
                                : refused.reasons().stream().map(Reason::stored).toList())
                .build();
    }

    static RefusedPoints decode(dev.quorumgate.proto.log.RefusedPoints refused) {
        return new RefusedPoints(
                refused.getCount(),
                (refused.getTypedReasonsCount() > 0 ? refused.getTypedReasonsList() : refused.getReasonsList())
                        .stream().map(Reason::new).toList());
    }

    static dev.quorumgate.proto.log.ExportingProcess encodeProcess(ExportingProcess process) {
        return dev.quorumgate.proto.log.ExportingProcess.newBuilder()
                .setKeyByTime(process.keys().byTime())
                .setPreviousKey(process.keys().previous())
                .setKeyByName(process.keys().byName())
                .setResource(process.resourceHash())
                .addAllAttributes(process.attributeHashes())
                .setName(process.nameHash())
                .setStableId(process.stableId())
                .setHost(process.host())
                .setParent(process.parentPidHash())
                .setContent(process.contentHash())
                .setStartNanos(process.startNanos())
                .setTimeNanos(process.timeNanos())
                .addAllTraits(process.traits().stream().map(Enum::name).toList())
                .addAllWarnings(process.warnings().stream()
                        .map(PointsCodec::encodeWarning)
                        .toList())
                .build();
    }

    static ExportingProcess decodeProcess(dev.quorumgate.proto.log.ExportingProcess process) {
        Set<ExportingProcess.Trait> traits = EnumSet.noneOf(ExportingProcess.Trait.class);
        process.getTraitsList().forEach(name -> traits.add(ExportingProcess.Trait.valueOf(name)));
        return new ExportingProcess(
                new ExportingProcess.LookupKeys(
                        process.getKeyByTime(), process.getPreviousKey(), process.getKeyByName()),
                process.getResource(),
                process.getAttributesList(),
                process.getName(),
                process.getStableId(),
                process.getHost(),
                process.getParent(),
                process.getContent(),
                process.getStartNanos(),
                process.getTimeNanos(),
                traits,
                process.getWarningsList().stream()
                        .map(PointsCodec::decodeWarning)
                        .toList());
    }

    public static dev.quorumgate.proto.log.Warning encodeWarning(Warning warning) {
        return dev.quorumgate.proto.log.Warning.newBuilder()
                .setKind(warning.kind().name())
                .setSubject(warning.detail().stored())
                .build();
    }

    public static Warning decodeWarning(dev.quorumgate.proto.log.Warning warning) {
        return new Warning(Warning.Kind.valueOf(warning.getKind()), new Reason(warning.getSubject()));
    }
}
