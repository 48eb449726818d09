package dev.quorumgate.http.webconfig;

import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.yaml.SourcePosition;
import dev.quorumgate.common.yaml.YamlMapping;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the {@code tls_server_config} section of the web configuration file. */
record TlsReader(YamlMapping section, ValidationErrors<SourcePosition> problems) {
    /** The protocol versions from old to new, which is also their alphabetical order. */
    private static final List<String> VERSIONS = List.of("TLS10", "TLS11", "TLS12", "TLS13");

    /**
     * Maps the TLS version names in the configuration file to JDK protocol names. Java has permanently disabled TLS 1.0
     * and 1.1.
     */
    private static final SortedMap<String, String> PROTOCOLS =
            new TreeMap<>(Map.of("TLS12", "TLSv1.2", "TLS13", "TLSv1.3"));

    /**
     * Returns the TLS configuration, or empty if the section is empty. A missing certificate or key also gives an empty
     * result, and is recorded as an error.
     */
    Optional<WebConfig.Tls> read() {
        Optional<PemSource> certificate = pem("cert_file", "cert");
        Optional<PemSource> key = pem("key_file", "key");
        Optional<PemSource> clientCa = pem("client_ca_file", "client_ca");
        ClientAuth clientAuth =
                section.text("client_auth_type").map(TlsReader::clientAuth).orElse(ClientAuth.NONE);
        List<YamlMapping.Text> names = section.list("client_allowed_sans");
        List<String> protocols = protocols();
        List<String> suites = cipherSuites(protocols);
        List<String> curves = curves();
        boolean serverOrder = section.bool("prefer_server_cipher_suites", true);
        section.refuseOthers();
        if (section.isEmpty()) {
            return Optional.empty();
        }
        if (clientCa.isPresent() && !clientAuth.asks()) {
            problems.add(
                    clientCa.get().place(),
                    "client CA's have been configured without a Client Auth Policy; set client_auth_type,"
                            + " to RequireAndVerifyClientCert for example");
        }
        if (!names.isEmpty() && !clientAuth.asks()) {
            section.refuse("client_allowed_sans", "without client_auth_type, clients need no certificate");
        }
        if (certificate.isEmpty()) {
            problems.add(section.place(), "missing one of cert or cert_file: TLS needs a certificate");
        }
        if (key.isEmpty()) {
            problems.add(section.place(), "missing one of key or key_file: TLS needs the certificate's key");
        }
        if (certificate.isEmpty() || key.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new WebConfig.Tls(
                certificate.get(),
                key.get(),
                clientCa,
                clientAuth,
                names.stream().map(YamlMapping.Text::value).toList(),
                protocols,
                suites,
                curves,
                serverOrder));
    }

    /** Reads a PEM setting that is given as a file or inline. The file takes precedence if both are set. */
    private Optional<PemSource> pem(String fileKey, String inlineKey) {
        Optional<YamlMapping.Text> inline = section.text(inlineKey);
        Optional<YamlMapping.Text> name = section.text(fileKey);
        if (name.isEmpty()) {
            return inline.map(text -> PemSource.inline(text.place(), text.value()));
        }
        SourcePosition place = name.get().place();
        try {
            Path path = place.file().toAbsolutePath().resolveSibling(name.get().value());
            return Optional.of(PemSource.inFile(place, path));
        } catch (InvalidPathException e) {
            name.get().refuse("not a file name");
            return Optional.empty();
        }
    }

    private static ClientAuth clientAuth(YamlMapping.Text text) {
        if (text.value().equals("RequireClientCert")) { // legacy spelling
            return ClientAuth.REQUIRE_ANY;
        }
        return Optional.of(text)
                .filter(word -> word.isOneOf(ClientAuth.WORDS))
                .flatMap(word -> ClientAuth.of(word.value()))
                .orElse(ClientAuth.REQUIRE_AND_VERIFY); // avoids follow-on errors for an unknown value
    }

    private List<String> protocols() {
        String min = version("min_version", PROTOCOLS.firstKey());
        String max = version("max_version", PROTOCOLS.lastKey());
        if (max.compareTo(PROTOCOLS.firstKey()) < 0) {
            section.refuse("max_version", "Java does not support TLS 1.0 and 1.1; expected TLS12 or TLS13");
        } else if (min.compareTo(max) > 0) {
            section.refuse("min_version", "is newer than max_version, " + max);
        } else if (min.compareTo(PROTOCOLS.firstKey()) < 0) {
            problems.warn(
                    section.placeOf("min_version"),
                    "min_version: Java does not support TLS 1.0 and 1.1; clients need TLS 1.2");
        }
        return PROTOCOLS.entrySet().stream()
                .filter(each ->
                        each.getKey().compareTo(min) >= 0 && each.getKey().compareTo(max) <= 0)
                .map(Map.Entry::getValue)
                .toList();
    }

    private String version(String key, String otherwise) {
        return section.text(key)
                .filter(text -> text.isOneOf(VERSIONS))
                .map(YamlMapping.Text::value)
                .orElse(otherwise);
    }

    private List<String> cipherSuites(List<String> protocols) {
        List<YamlMapping.Text> words = section.list("cipher_suites").stream()
                .filter(text -> text.isOneOf(CipherSuites.KNOWN))
                .toList();
        List<String> suites = new ArrayList<>();
        if (words.isEmpty()) {
            return suites;
        }
        if (protocols.contains(PROTOCOLS.get("TLS13"))) {
            suites.addAll(CipherSuites.OF_TLS13); // not configurable in Go
        }
        for (YamlMapping.Text word : words) {
            if (!CipherSuites.isSupported(word.value())) {
                problems.warn(word.place(), "cipher_suites: this version of Java does not support " + word.value());
            } else if (!CipherSuites.OF_TLS13.contains(word.value())) {
                suites.add(word.value());
            }
        }
        if (suites.isEmpty()) {
            section.refuse("cipher_suites", "none of these can be used");
        }
        return suites;
    }

    private List<String> curves() {
        List<String> curves = section.list("curve_preferences").stream()
                .filter(text -> text.isOneOf(Curves.JDK_NAMES.keySet()))
                .map(text -> Curves.JDK_NAMES.get(text.value()))
                .toList();
        if (!curves.isEmpty() && !Curves.areSupported(curves)) {
            section.refuse("curve_preferences", Curves.unsupported(curves));
        }
        return curves;
    }
}
