package dev.quorumgate.differential;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.UnknownFieldSet;
import dev.quorumgate.differential.wire.PushedMessages;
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
final class Bodies {
    private static final String PROTOBUF = "application/vnd.google.protobuf";

    private Bodies() {}

    /** Returns a description of how the response bodies differ, or an empty string if they match. */
    static String difference(Step step) {
        Reply quorumgate = step.quorumgate();
        Reply pushgateway = step.pushgateway();
        String type = pushgateway.header("Content-Type");
        if (type.startsWith(PROTOBUF)) {
            return difference(families(quorumgate, Stream::of), families(pushgateway, Stream::of));
        }
        if (type.startsWith("application/json")) {
            return difference(json(quorumgate.text()), json(pushgateway.text()));
        }
        if (type.startsWith("text/html")) {
            return ""; // web UI pages are not compared
        }
        if (pushgateway.status() == 200 && type.startsWith("text/plain; version=")) {
            return Exposition.difference(
                    Exposition.of(quorumgate).withoutHelp(),
                    Exposition.of(pushgateway).withoutHelp());
        }
        return ErrorTexts.same(step) ? "" : "Quorumgate: " + quorumgate + "\n    Pushgateway: " + pushgateway;
    }

    /** Returns whether the two query API responses are equal, ignoring the families that match the predicate. */
    static boolean sameJsonBut(BiPredicate<String, JsonObject> family, Step step) {
        return without(family, json(step.quorumgate().text()))
                .equals(without(family, json(step.pushgateway().text())));
    }

    /**
     * Returns whether the two protobuf scrapes are equal, ignoring metric fields that the Prometheus client model does
     * not define.
     */
    static boolean sameProtobufButUnknownFields(Step step) {
        return isProtobuf(step.quorumgate())
                && isProtobuf(step.pushgateway())
                && families(step.quorumgate(), Bodies::withoutUnknownFields)
                        .equals(families(step.pushgateway(), Bodies::withoutUnknownFields));
    }

    /**
     * Returns whether the two protobuf scrapes are equal, ignoring Pushgateway metrics that have a duplicate label
     * name.
     */
    static boolean sameProtobufButDoubledLabels(Step step) {
        return isProtobuf(step.quorumgate())
                && isProtobuf(step.pushgateway())
                && families(step.quorumgate(), Stream::of)
                        .equals(families(step.pushgateway(), Bodies::withoutDoubledLabels));
    }

    private static boolean isProtobuf(Reply scrape) {
        return scrape.header("Content-Type").startsWith(PROTOBUF);
    }

    private static Stream<Metric> withoutUnknownFields(Metric metric) {
        return Stream.of(metric.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build());
    }

    private static Stream<Metric> withoutDoubledLabels(Metric metric) {
        Set<String> names = new HashSet<>();
        return metric.getLabelList().stream().map(LabelPair::getName).allMatch(names::add)
                ? Stream.of(metric)
                : Stream.empty();
    }

    private static JsonArray without(BiPredicate<String, JsonObject> family, JsonElement response) {
        JsonArray groups = response.getAsJsonObject().getAsJsonArray("data");
        for (JsonElement group : groups) {
            group.getAsJsonObject()
                    .asMap()
                    .entrySet()
                    .removeIf(each -> each.getValue() instanceof JsonObject object
                            && object.has("type")
                            && family.test(each.getKey(), object));
        }
        return sorted(groups, true);
    }

    private static String difference(Object quorumgate, Object pushgateway) {
        return quorumgate.equals(pushgateway) ? "" : "Quorumgate: " + quorumgate + "\n    Pushgateway: " + pushgateway;
    }

    private static String difference(Map<String, List<String>> quorumgate, Map<String, List<String>> pushgateway) {
        Map<String, List<String>> here = new TreeMap<>(quorumgate);
        Map<String, List<String>> there = new TreeMap<>(pushgateway);
        here.entrySet().removeAll(pushgateway.entrySet());
        there.entrySet().removeAll(quorumgate.entrySet());
        return here.isEmpty() && there.isEmpty() ? "" : "Quorumgate: " + here + "\n    Pushgateway: " + there;
    }

    /** Returns the pushed families of a protobuf scrape by name, with the metrics rendered as strings and sorted. */
    private static Map<String, List<String>> families(Reply scrape, Function<Metric, Stream<Metric>> compared) {
        Map<String, List<String>> families = new TreeMap<>();
        try {
            for (MetricFamily family : PushedMessages.read(scrape.content())) {
                if (Exposition.isOwn(family.getName())) {
                    continue;
                }
                List<String> metrics = new ArrayList<>();
                metrics.add("type: " + family.getType());
                family.getMetricList().stream()
                        .flatMap(compared)
                        .map(metric -> PushedMessages.text(family, metric))
                        .filter(text -> !text.contains(Pair.BARRIER))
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
    private static JsonElement json(String text) {
        JsonElement all = JsonParser.parseString(text);
        if (!all.isJsonObject() || !all.getAsJsonObject().has("data")) {
            return all;
        }
        JsonElement data = all.getAsJsonObject().get("data");
        if (data.isJsonArray()) {
            all.getAsJsonObject().add("data", sorted(data.getAsJsonArray(), true));
        } else {
            all.getAsJsonObject().remove("data"); // versions, flags and times differ between the gateways
        }
        return all;
    }

    private static JsonArray sorted(JsonArray array, boolean ofGroups) {
        List<JsonElement> elements = new ArrayList<>();
        for (JsonElement each : array) {
            if (ofGroups) {
                JsonObject group = each.getAsJsonObject();
                if (group.toString().contains("\"job\":\"" + Pair.BARRIER + "\"")) {
                    continue;
                }
                group.asMap().forEach(Bodies::withoutTime);
            }
            elements.add(each);
        }
        elements.sort(Comparator.comparing(JsonElement::toString));
        JsonArray sorted = new JsonArray();
        elements.forEach(sorted::add);
        return sorted;
    }

    private static void withoutTime(String name, JsonElement family) {
        if (!family.isJsonObject() || !family.getAsJsonObject().has("metrics")) {
            return;
        }
        JsonObject object = family.getAsJsonObject();
        object.addProperty("time_stamp", object.has("time_stamp") ? "TIME" : "none");
        if (name.equals("push_time_seconds") || name.equals("push_failure_time_seconds")) {
            object.remove("metrics");
        } else {
            object.add("metrics", sorted(object.getAsJsonArray("metrics"), false));
        }
    }
}
