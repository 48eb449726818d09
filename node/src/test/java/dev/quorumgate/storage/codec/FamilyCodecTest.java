package dev.quorumgate.storage.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.log.Family;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FamilyCodecTest {
    @Test
    void encodesAndDecodesLikeGeneratedProtobufCode() throws IOException {
        Random random = new Random(1);
        List<Optional<String>> texts =
                List.of(Optional.empty(), Optional.of(""), Optional.of("größe"), Optional.of("x".repeat(600)));
        for (int i = 0; i < 500; i++) {
            FamilyMetadata metadata = new FamilyMetadata(
                    "m" + random.nextInt(200),
                    random.nextBoolean() ? MetricType.COUNTER : MetricType.GAUGE,
                    texts.get(random.nextInt(4)),
                    texts.get(random.nextInt(4)));
            MetricFamily.Builder metrics = new MetricFamily.Builder();
            if (random.nextInt(10) > 0) {
                metrics.add(List.of(new Label("job", "j" + i)), new byte[0]);
            }
            MetricFamily family = metrics.build(metadata);
            Family.Builder message = Family.newBuilder()
                    .setName(family.name())
                    .setType(family.type().number())
                    .setMetrics(ByteString.copyFrom(family.metrics()));
            metadata.help().ifPresent(message::setHelp);
            metadata.unit().ifPresent(message::setUnit);
            ByteString expected = message.build().toByteString();

            assertThat(FamilyCodec.encode(family)).isEqualTo(expected);
            assertThat(FamilyCodec.decode(expected)).isEqualTo(family);
        }
    }
}
