package dev.quorumgate.admin.cli.member;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.config.MemberListParser;
import dev.quorumgate.proto.admin.MemberAddress;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the address of a new member, such as {@code host4} or {@code n4=host4:9191:9192}. */
final class MemberAddressConverter implements ITypeConverter<MemberAddress> {
    static final String LABEL = MemberListParser.ENTRY_SYNTAX;

    @Override
    public MemberAddress convert(String text) {
        Optional<InitialMembers> members = MemberListParser.parse(text, problem -> {});
        if (members.isEmpty() || members.get().members().size() != 1) {
            throw new TypeConversionException("expected " + LABEL + ", got '" + text + "'");
        }
        // The peer ID depends on the node's data directory, which only the leader knows.
        return members.get().members().get(0).toProto().toBuilder()
                .clearPeerId()
                .build();
    }
}
