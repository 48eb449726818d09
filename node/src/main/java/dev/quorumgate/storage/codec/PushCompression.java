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

/** Compresses the families of large pushes for the log. Their series repeat a few label values, so little is left. */
final class PushCompression {
    private static final int BUFFER_BYTES = 32 << 10;

    /** DEFLATE cannot shrink anything further. */
    private static final long RATIO_MAX = 1040;

    private PushCompression() {}

    /** Returns the same command with the families of its pushes packed. */
    static Command pack(Command command) {
        Command.Builder packed = command.toBuilder();
        if (command.hasPush()) {
            pack(packed.getPushBuilder());
        } else if (command.hasPushGroups()) {
            packed.getPushGroupsBuilder().getPushesBuilderList().forEach(PushCompression::pack);
        }
        return packed.build();
    }

    private static void pack(Push.Builder push) {
        ByteString.Output packed = ByteString.newOutput();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try (DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(new DeflaterOutputStream(packed, deflater, BUFFER_BYTES), BUFFER_BYTES))) {
            for (ByteString family : push.getFamiliesList()) {
                out.writeInt(family.size());
                family.writeTo(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // all of it is in memory
        } finally {
            deflater.end();
        }
        push.clearFamilies().setPackedFamilies(packed.toByteString());
    }

    /** Decodes one family at a time, so that the push is never in memory twice. */
    static List<MetricFamily> unpack(ByteString packed) throws IOException {
        List<MetricFamily> families = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(new InflaterInputStream(packed.newInput()), BUFFER_BYTES))) {
            for (in.mark(1); in.read() >= 0; in.mark(1)) {
                in.reset();
                int length = in.readInt();
                if (length < 0 || length > RATIO_MAX * packed.size()) {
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
