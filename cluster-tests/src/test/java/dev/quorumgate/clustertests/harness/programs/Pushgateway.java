package dev.quorumgate.clustertests.harness.programs;

import com.google.gson.JsonParser;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestRun;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Starts the real Pushgateway 1.11, with no stored metrics. */
public final class Pushgateway {
    private Pushgateway() {}

    /**
     * Starts a Pushgateway and waits until it is ready. The returned client uses the route prefix in {@code flags}, if
     * any.
     */
    public static Gateway start(TestRun run, String... flags) throws Exception {
        Gateway gateway =
                new Gateway(URI.create("http://" + launch(run, "pushgateway", flags) + findRoutePrefix(flags)));
        Await.until("the Pushgateway is ready", gateway::isReady);
        String version = JsonParser.parseString(gateway.get("/api/v1/status").text())
                .getAsJsonObject()
                .getAsJsonObject("data")
                .getAsJsonObject("build_information")
                .get("version")
                .getAsString();
        Prerequisites.require(version.startsWith("1.11."), "the fetched Pushgateway is " + version + ", not 1.11");
        return gateway;
    }

    /** Starts a Pushgateway without waiting for readiness, and returns its {@code host:port}. */
    public static String launch(TestRun run, String name, String... flags) throws Exception {
        String address = "127.0.0.1:" + FreePorts.allocate();
        List<String> command = new ArrayList<>(List.of(
                ClientTools.fetchProgram("pushgateway").toString(),
                "--persistence.file=",
                "--web.listen-address=" + address));
        command.addAll(List.of(flags));
        run.newProcess(name, command).start();
        return address;
    }

    private static String findRoutePrefix(String... flags) {
        String name = "--web.route-prefix=";
        for (String flag : flags) {
            if (flag.startsWith(name)) {
                return flag.substring(name.length());
            }
        }
        return "";
    }
}
