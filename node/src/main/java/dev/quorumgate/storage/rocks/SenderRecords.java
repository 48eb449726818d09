package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorumgate.proto.store.ExporterRecord;
import dev.quorumgate.proto.store.ForgottenRecord;
import dev.quorumgate.state.apply.ViewBuilder;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.senders.StreamValues;

/** Encodes and decodes the store records for OTLP senders and their eviction watermarks. */
final class SenderRecords {
    private SenderRecords() {}

    static byte[] encodeSender(Sender sender) {
        return ExporterRecord.newBuilder()
                .setShare(sender.job())
                .setStartNanos(sender.startNanos())
                .setSeenNanos(sender.seenNanos())
                .setHasReturned(sender.mayHaveBeenEvicted())
                .setIntervalSeconds(sender.intervalSeconds())
                .setValues(UnsafeByteOperations.unsafeWrap(sender.values().packedBytes()))
                .build()
                .toByteArray();
    }

    static Sender decodeSender(String id, byte[] value) throws InvalidProtocolBufferException {
        ExporterRecord record = ExporterRecord.parseFrom(value);
        return new Sender(
                Long.parseLong(id),
                record.getShare(),
                record.getStartNanos(),
                record.getSeenNanos(),
                record.getHasReturned(),
                record.getIntervalSeconds(),
                new StreamValues(record.getValues().toByteArray()));
    }

    static byte[] encodeEvictionWatermark(Senders.Partition partition) {
        return ForgottenRecord.newBuilder()
                .setStartNanos(partition.watermarks().startNanos())
                .setSeenNanos(partition.watermarks().seenNanos())
                .build()
                .toByteArray();
    }

    static void restoreEvictionWatermark(String partition, byte[] value, ViewBuilder builder)
            throws InvalidProtocolBufferException {
        ForgottenRecord record = ForgottenRecord.parseFrom(value);
        builder.addSenderEvictionTimes(Integer.parseInt(partition), record.getStartNanos(), record.getSeenNanos());
    }
}
