package dev.quorumgate.storage.codec;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.PointStream;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.proto.log.Export;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the points of an export. */
final class PointsCodec {
    private static final int NUMBERS_PER_STREAM = 4;

    private PointsCodec() {}

    static Export.Points encode(Command.Points points) {
        Export.Points.Builder encoded = Export.Points.newBuilder()
                .setFamily(FamilyCodec.encode(points.family()))
                .setTemporality(
                        Export.Points.Temporality.valueOf(points.temporality().name()));
        points.streams()
                .forEach(stream -> encoded.addStreams(stream.sender())
                        .addStreams(stream.id())
                        .addStreams(stream.startNanos())
                        .addStreams(stream.timeNanos()));
        return encoded.build();
    }

    /**
     * Decodes points.
     *
     * @throws IOException if no node of this version writes them
     */
    static Command.Points decode(Export.Points points) throws IOException {
        List<PointStream> streams = new ArrayList<>();
        for (int i = 0; i + NUMBERS_PER_STREAM <= points.getStreamsCount(); i += NUMBERS_PER_STREAM) {
            streams.add(new PointStream(
                    points.getStreams(i),
                    points.getStreams(i + 1),
                    points.getStreams(i + 2),
                    points.getStreams(i + 3)));
        }
        try {
            return new Command.Points(
                    FamilyCodec.decode(points.getFamily()),
                    ExportedFamily.Temporality.valueOf(points.getTemporality().name()),
                    streams);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static dev.quorumgate.proto.log.RefusedPoints encode(RefusedPoints refused) {
        return dev.quorumgate.proto.log.RefusedPoints.newBuilder()
                .setCount(refused.count())
                .addAllReasons(refused.reasons())
                .build();
    }

    static RefusedPoints decode(dev.quorumgate.proto.log.RefusedPoints refused) {
        return new RefusedPoints(refused.getCount(), List.copyOf(refused.getReasonsList()));
    }
}
