package dev.quorumgate.storage.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.log.Family;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a metric family is encoded for the Raft log exactly as the generated protobuf code would encode it. */
class FamilyEncodingTest {
    private static final List<Optional<String>> TEXTS =
            List.of(Optional.empty(), Optional.of(""), Optional.of("größe 🙂".repeat(20)));

    @ParameterizedTest
    @EnumSource(MetricType.class)
    void matchesProtobufForAbsentEmptyAndLongFields(MetricType type) {
        for (Optional<String> help : TEXTS) {
            for (Optional<String> unit : TEXTS) {
                FamilyMetadata metadata = new FamilyMetadata("größe", type, help, unit);
                assertMatchesProtobuf(MetricFamily.empty(metadata));
                assertMatchesProtobuf(new MetricFamily.Builder()
                        .add(List.of(new Label("job", "a")), new byte[0])
                        .build(metadata));
            }
        }
    }

    private static void assertMatchesProtobuf(MetricFamily family) {
        Family.Builder generated = Family.newBuilder()
                .setName(family.name())
                .setType(family.type().number())
                .setMetrics(ByteString.copyFrom(family.metrics()));
        family.metadata().help().ifPresent(generated::setHelp);
        family.metadata().unit().ifPresent(generated::setUnit);

        assertThat(FamilyCodec.encode(family).toByteArray())
                .isEqualTo(generated.build().toByteArray());
    }
}
