package dev.quorumgate.clustertests.compatibility;

import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;

/** Scrapes a URL in the protobuf format, like a Prometheus that prefers protobuf. */
final class ProtobufScrape {
    private ProtobufScrape() {}

    static List<MetricFamily> fetch(String url) throws IOException {
        URLConnection connection = URI.create(url).toURL().openConnection();
        connection.setRequestProperty(
                "Accept",
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;"
                        + "escaping=allow-utf-8");
        List<MetricFamily> families = new ArrayList<>();
        try (InputStream in = connection.getInputStream()) {
            for (MetricFamily family = MetricFamily.parseDelimitedFrom(in);
                    family != null;
                    family = MetricFamily.parseDelimitedFrom(in)) {
                families.add(family);
            }
        }
        return families;
    }
}
