package dev.quorumgate.differential;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.UnknownFieldSet;
import dev.quorumgate.differential.wire.ProtobufFamilies;
import dev.quorumgate.differential.wire.Reply;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Compares the bodies of two responses that have the same status, with a separate normalization for each content type.
 */
final class BodyComparison {
    private static final String PROTOBUF = "application/vnd.google.protobuf";

    private BodyComparison() {}

    /** Returns a description of how the response bodies differ, or an empty string if they match. */
    static String describeDifference(SequenceStep step) {
        Reply quorumgate = step.quorumgate();
        Reply pushgateway = step.pushgateway();
        String type = pushgateway.header("Content-Type");
        if (type.startsWith(PROTOBUF)) {
            return describeDifference(parseFamilies(quorumgate, Stream::of), parseFamilies(pushgateway, Stream::of));
        }
        if (type.startsWith("application/json")) {
            return describeDifference(parseNormalizedJson(quorumgate.text()), parseNormalizedJson(pushgateway.text()));
        }
        if (type.startsWith("text/html")) {
            return ""; // web UI pages are not compared
        }
        if (pushgateway.status() == 200 && type.startsWith("text/plain; version=")) {
            return Exposition.describeDifference(
                    Exposition.of(quorumgate).withoutHelp(),
                    Exposition.of(pushgateway).withoutHelp());
        }
        return ErrorMessageComparison.isEquivalent(step)
                ? ""
                : "Quorumgate: " + quorumgate + "\n    Pushgateway: " + pushgateway;
    }

    /** Returns whether the two query API responses are equal, ignoring the families that match the predicate. */
    static boolean isSameJsonExcept(BiPredicate<String, JsonObject> isIgnored, SequenceStep step) {
        return removeFamilies(isIgnored, parseNormalizedJson(step.quorumgate().text()))
                .equals(removeFamilies(
                        isIgnored, parseNormalizedJson(step.pushgateway().text())));
    }

    /**
     * Returns whether the two protobuf scrapes are equal, ignoring metric fields that the Prometheus client model does
     * not define.
     */
    static boolean matchesExceptUnknownFields(SequenceStep step) {
        return isProtobuf(step.quorumgate())
                && isProtobuf(step.pushgateway())
                && parseFamilies(step.quorumgate(), BodyComparison::withoutUnknownFields)
                        .equals(parseFamilies(step.pushgateway(), BodyComparison::withoutUnknownFields));
    }

    /**
     * Returns whether the two protobuf scrapes are equal, ignoring Pushgateway metrics that have a duplicate label
     * name.
     */
    static boolean matchesExceptDuplicateLabels(SequenceStep step) {
        return isProtobuf(step.quorumgate())
                && isProtobuf(step.pushgateway())
                && parseFamilies(step.quorumgate(), Stream::of)
                        .equals(parseFamilies(step.pushgateway(), BodyComparison::dropIfDuplicateLabels));
    }

    private static boolean isProtobuf(Reply scrape) {
        return scrape.header("Content-Type").startsWith(PROTOBUF);
    }

    private static Stream<Metric> withoutUnknownFields(Metric metric) {
        return Stream.of(metric.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build());
    }

    private static Stream<Metric> dropIfDuplicateLabels(Metric metric) {
        Set<String> names = new HashSet<>();
        return metric.getLabelList().stream().map(LabelPair::getName).allMatch(names::add)
                ? Stream.of(metric)
                : Stream.empty();
    }

    private static JsonArray removeFamilies(BiPredicate<String, JsonObject> isIgnored, JsonElement response) {
        JsonArray groups = response.getAsJsonObject().getAsJsonArray("data");
        for (JsonElement group : groups) {
            group.getAsJsonObject()
                    .asMap()
                    .entrySet()
                    .removeIf(entry -> entry.getValue() instanceof JsonObject object
                            && object.has("type")
                            && isIgnored.test(entry.getKey(), object));
        }
        return normalizeAndSort(groups, true);
    }

    private static String describeDifference(Object quorumgate, Object pushgateway) {
        return quorumgate.equals(pushgateway) ? "" : "Quorumgate: " + quorumgate + "\n    Pushgateway: " + pushgateway;
    }

    private static String describeDifference(
            Map<String, List<String>> quorumgate, Map<String, List<String>> pushgateway) {
        Map<String, List<String>> onlyQuorumgate = new TreeMap<>(quorumgate);
        Map<String, List<String>> onlyPushgateway = new TreeMap<>(pushgateway);
        onlyQuorumgate.entrySet().removeAll(pushgateway.entrySet());
        onlyPushgateway.entrySet().removeAll(quorumgate.entrySet());
        return onlyQuorumgate.isEmpty() && onlyPushgateway.isEmpty()
                ? ""
                : "Quorumgate: " + onlyQuorumgate + "\n    Pushgateway: " + onlyPushgateway;
    }

    /** Returns the pushed families of a protobuf scrape by name, with the metrics rendered as strings and sorted. */
    private static Map<String, List<String>> parseFamilies(Reply scrape, Function<Metric, Stream<Metric>> normalizer) {
        Map<String, List<String>> families = new TreeMap<>();
        try {
            for (MetricFamily family : ProtobufFamilies.read(scrape.decompressedBody())) {
                if (Exposition.isInternalMetric(family.getName())) {
                    continue;
                }
                List<String> metrics = new ArrayList<>();
                metrics.add("type: " + family.getType());
                family.getMetricList().stream()
                        .flatMap(normalizer)
                        .map(metric -> ProtobufFamilies.toComparableString(family, metric))
                        .filter(text -> !text.contains(GatewayPair.BARRIER))
                        .sorted()
                        .forEach(metrics::add);
                if (metrics.size() > 1) {
                    families.put(family.getName(), metrics);
                }
            }
        } catch (IOException e) {
            families.put("(unreadable: " + e + ")", List.of());
        }
        return families;
    }

    /**
     * Parses a query API response and removes its timestamps. Sorts the groups and metrics, which the Pushgateway
     * returns in arbitrary order.
     */
    private static JsonElement parseNormalizedJson(String text) {
        JsonElement root = JsonParser.parseString(text);
        if (!root.isJsonObject() || !root.getAsJsonObject().has("data")) {
            return root;
        }
        JsonElement data = root.getAsJsonObject().get("data");
        if (data.isJsonArray()) {
            root.getAsJsonObject().add("data", normalizeAndSort(data.getAsJsonArray(), true));
        } else {
            root.getAsJsonObject().remove("data"); // versions, flags and times differ between the gateways
        }
        return root;
    }

    private static JsonArray normalizeAndSort(JsonArray array, boolean isGroupArray) {
        List<JsonElement> elements = new ArrayList<>();
        for (JsonElement element : array) {
            if (isGroupArray) {
                JsonObject group = element.getAsJsonObject();
                if (group.toString().contains("\"job\":\"" + GatewayPair.BARRIER + "\"")) {
                    continue;
                }
                group.asMap().forEach(BodyComparison::normalizeFamily);
            }
            elements.add(element);
        }
        elements.sort(Comparator.comparing(JsonElement::toString));
        JsonArray sorted = new JsonArray();
        elements.forEach(sorted::add);
        return sorted;
    }

    private static void normalizeFamily(String name, JsonElement family) {
        if (!family.isJsonObject() || !family.getAsJsonObject().has("metrics")) {
            return;
        }
        JsonObject object = family.getAsJsonObject();
        object.addProperty("time_stamp", object.has("time_stamp") ? "TIME" : "none");
        if (name.equals("push_time_seconds") || name.equals("push_failure_time_seconds")) {
            object.remove("metrics");
        } else {
            object.add("metrics", normalizeAndSort(object.getAsJsonArray("metrics"), false));
        }
    }
}
