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

    static byte[] exporter(Sender sender) {
        return ExporterRecord.newBuilder()
                .setShare(sender.share())
                .setStartNanos(sender.startNanos())
                .setSeenNanos(sender.seenNanos())
                .setHasReturned(sender.hasReturned())
                .setValues(UnsafeByteOperations.unsafeWrap(sender.values().packed()))
                .build()
                .toByteArray();
    }

    static Sender exporterOf(String id, byte[] value) throws InvalidProtocolBufferException {
        ExporterRecord record = ExporterRecord.parseFrom(value);
        return new Sender(
                Long.parseLong(id),
                record.getShare(),
                record.getStartNanos(),
                record.getSeenNanos(),
                record.getHasReturned(),
                new StreamValues(record.getValues().toByteArray()));
    }

    static byte[] forgotten(Senders.Share share) {
        return ForgottenRecord.newBuilder()
                .setStartNanos(share.forgotten().startNanos())
                .setSeenNanos(share.forgotten().seenNanos())
                .build()
                .toByteArray();
    }

    static void restoreForgotten(String share, byte[] value, ViewBuilder builder)
            throws InvalidProtocolBufferException {
        ForgottenRecord record = ForgottenRecord.parseFrom(value);
        builder.forgottenExporters(Integer.parseInt(share), record.getStartNanos(), record.getSeenNanos());
    }
}
