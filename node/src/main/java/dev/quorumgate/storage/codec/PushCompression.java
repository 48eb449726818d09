package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.log.Command;
import dev.quorumgate.proto.log.Push;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Compresses the metric families of large pushes for the Raft log. They compress well, because their series repeat a
 * few label values.
 */
final class PushCompression {
    private static final int BUFFER_BYTES = 32 << 10;

    /** An upper bound on DEFLATE's compression ratio, used to detect corrupt lengths. */
    private static final long COMPRESSION_RATIO_MAX = 1040;

    private PushCompression() {}

    /** Returns a copy of the command in which the families of each push are compressed. */
    static Command compress(Command command) {
        Command.Builder compressed = command.toBuilder();
        if (command.hasPush()) {
            compress(compressed.getPushBuilder());
        } else if (command.hasPushGroups()) {
            compressed.getPushGroupsBuilder().getPushesBuilderList().forEach(PushCompression::compress);
        }
        return compressed.build();
    }

    private static void compress(Push.Builder push) {
        ByteString.Output compressed = ByteString.newOutput();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try (DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(new DeflaterOutputStream(compressed, deflater, BUFFER_BYTES), BUFFER_BYTES))) {
            for (ByteString family : push.getFamiliesList()) {
                out.writeInt(family.size());
                family.writeTo(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // writing to memory cannot fail
        } finally {
            deflater.end();
        }
        push.clearFamilies().setPackedFamilies(compressed.toByteString());
    }

    /** Decompresses and decodes one family at a time, so that the push is never in memory twice. */
    static List<MetricFamily> decompress(ByteString compressed) throws IOException {
        List<MetricFamily> families = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(new InflaterInputStream(compressed.newInput()), BUFFER_BYTES))) {
            for (in.mark(1); in.read() >= 0; in.mark(1)) {
                in.reset();
                int length = in.readInt();
                if (length < 0 || length > COMPRESSION_RATIO_MAX * compressed.size()) {
                    throw new IOException("it has the length " + length);
                }
                byte[] family = new byte[length];
                in.readFully(family);
                families.add(FamilyCodec.decode(family));
            }
        }
        return families;
    }
}
