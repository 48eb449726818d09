package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.JsonTreeReader;
import dev.quorumgate.common.tls.CaCertificates;
import dev.quorumgate.common.tls.PemFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A Secret in the namespace of this pod, which is filled once. It must exist already, because Kubernetes can restrict
 * the permissions {@code get} and {@code patch} to one name, but not {@code create}.
 */
final class KubernetesSecret {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonFactory JSON = new JsonFactory();

    private final HttpClient client;
    private final URI url;
    private final String token;

    /** The files in one version of the Secret, by name. */
    record Content(String version, Map<String, String> files) {}

    /** Uses the {@code token}, {@code ca.crt} and {@code namespace} in the directory of a service account. */
    KubernetesSecret(URI server, Path account, String name) throws IOException, GeneralSecurityException {
        String namespace = Files.readString(account.resolve("namespace")).strip();
        this.url = server.resolve("/api/v1/namespaces/" + namespace + "/secrets/" + name);
        this.token = Files.readString(account.resolve("token")).strip();
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(
                        CaCertificates.newClientContext(PemFiles.readCertificates(account.resolve(PemFiles.CA_CERTS))))
                .build();
    }

    Content read() throws InterruptedException {
        Map<?, ?> secret = parse(send("GET", BodyPublishers.noBody()));
        Map<String, String> files = new TreeMap<>();
        child(secret, "data").forEach((name, value) -> files.put(String.valueOf(name), decode(String.valueOf(value))));
        return new Content(String.valueOf(child(secret, "metadata").get("resourceVersion")), files);
    }

    /**
     * Stores the files, unless the Secret has changed since that version. It also becomes immutable, so that a tool
     * that replaces objects cannot empty it.
     *
     * @return whether the files were stored
     */
    boolean fill(Content content) throws InterruptedException {
        StringWriter patch = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), patch)) {
            json.writeStartObject().writeBooleanProperty("immutable", true);
            json.writeObjectPropertyStart("metadata").writeStringProperty("resourceVersion", content.version());
            json.writeEndObject().writeObjectPropertyStart("stringData");
            content.files().forEach(json::writeStringProperty);
            json.writeEndObject().writeEndObject();
        }
        HttpResponse<String> response = send("PATCH", BodyPublishers.ofString(patch.toString()));
        if (response.statusCode() == HttpURLConnection.HTTP_CONFLICT) {
            return false;
        }
        requireSuccess(response);
        return true;
    }

    private HttpResponse<String> send(String method, HttpRequest.BodyPublisher body) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(url)
                .method(method, body)
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/merge-patch+json")
                .timeout(TIMEOUT)
                .build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "cannot reach the Kubernetes API server at " + url.getAuthority() + ": " + e
                            + "; check that no network policy or service mesh blocks it");
        }
    }

    private void requireSuccess(HttpResponse<String> response) {
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw new CliException(
                    ExitCode.FAILED,
                    response.request().method() + " " + url + " returned " + response.statusCode()
                            + "; the Secret must exist, and the pod's service account must be allowed to get and patch"
                            + " it: " + response.body().strip());
        }
    }

    private Map<?, ?> parse(HttpResponse<String> response) {
        requireSuccess(response);
        JsonTreeReader reader = JsonParser::getValueAsString;
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), response.body())) {
            if (json.nextToken() != null && reader.readTree(json) instanceof Map<?, ?> object) {
                return object;
            }
        } catch (JacksonException e) {
            // Its message may quote the key.
        }
        throw new CliException(ExitCode.FAILED, url + " did not return a JSON object");
    }

    private static Map<?, ?> child(Map<?, ?> object, String name) {
        return object.get(name) instanceof Map<?, ?> child ? child : Map.of();
    }

    private static String decode(String base64) {
        return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    }
}
