package dev.quorumgate.http.webconfig;

import com.google.common.base.Splitter;
import dev.quorumgate.common.text.SpellingSuggestions;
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
import java.util.stream.Stream;

/** Reads the {@code tls_server_config} section of the web configuration file. */
record TlsReader(YamlMapping section, ValidationErrors<SourcePosition> errors) {
    /** The protocol versions from old to new, which is also their alphabetical order. */
    private static final List<String> VERSIONS = List.of("TLS10", "TLS11", "TLS12", "TLS13");

    /**
     * Maps the TLS version names in the configuration file to JDK protocol names. Java has permanently disabled TLS 1.0
     * and 1.1.
     */
    private static final SortedMap<String, String> PROTOCOLS =
            new TreeMap<>(Map.of("TLS12", "TLSv1.2", "TLS13", "TLSv1.3"));

    /** Returns whether a file tries to set {@code client_allowed_sans}, even if it is misspelled or not valid YAML. */
    static boolean mentionsAllowedNames(String file) {
        return Splitter.onPattern("(?m)(?<!\\S)#.*$|[^\\w-]")
                .omitEmptyStrings()
                .splitToStream(file)
                .anyMatch(word ->
                        word.contains("allowed_san") || SpellingSuggestions.isNear(word, "client_allowed_sans", 3));
    }

    /**
     * Returns the TLS configuration, or empty if the section is empty. A missing certificate or key also gives an empty
     * result, and is recorded as an error.
     */
    Optional<WebConfig.Tls> read() {
        Optional<PemSource> certificate = readPemSource("cert_file", "cert");
        Optional<PemSource> key = readPemSource("key_file", "key");
        Optional<PemSource> clientCa = readPemSource("client_ca_file", "client_ca");
        ClientAuth clientAuth = section.readScalar("client_auth_type")
                .map(TlsReader::parseClientAuth)
                .orElse(ClientAuth.NONE);
        List<YamlMapping.Scalar> allowedNames = section.readScalarList("client_allowed_sans");
        List<String> protocols = readProtocols();
        List<String> suites = readCipherSuites(protocols);
        List<String> curves = readCurves();
        boolean preferServerOrder = section.readBoolean("prefer_server_cipher_suites", true);
        section.rejectUnknownKeys();
        if (section.isEmpty()) {
            return Optional.empty();
        }
        if (clientCa.isPresent() && !clientAuth.requestsCertificate()) {
            errors.add(
                    clientCa.get().position(),
                    "client CA's have been configured without a Client Auth Policy; set client_auth_type,"
                            + " to RequireAndVerifyClientCert for example");
        }
        if (!allowedNames.isEmpty() && !clientAuth.requestsCertificate()) {
            section.reject("client_allowed_sans", "without client_auth_type, clients need no certificate");
        }
        // Without these keys, more clients are admitted. An empty value is no evidence that this is intended.
        if (section.lacksValue("client_allowed_sans") && clientAuth.requestsCertificate()) {
            section.reject("client_allowed_sans", "expected at least one name; to allow any name, remove the key");
        }
        if (clientCa.isEmpty() && clientAuth.verifiesCertificate()) {
            Stream.of("client_ca_file", "client_ca")
                    .filter(section::lacksValue)
                    .forEach(name ->
                            section.reject(name, "the value is missing; to trust the system's CAs, remove the key"));
        }
        if (certificate.isEmpty()) {
            errors.add(section.position(), "missing one of cert or cert_file: TLS needs a certificate");
        }
        if (key.isEmpty()) {
            errors.add(section.position(), "missing one of key or key_file: TLS needs the certificate's key");
        }
        if (certificate.isEmpty() || key.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new WebConfig.Tls(
                certificate.get(),
                key.get(),
                clientCa,
                clientAuth,
                allowedNames.stream().map(YamlMapping.Scalar::value).toList(),
                protocols,
                suites,
                curves,
                preferServerOrder));
    }

    /** Reads a PEM setting that is given as a file or inline. The file takes precedence if both are set. */
    private Optional<PemSource> readPemSource(String fileKey, String inlineKey) {
        Optional<YamlMapping.Scalar> inline = section.readScalar(inlineKey);
        Optional<YamlMapping.Scalar> name = section.readScalar(fileKey);
        if (name.isEmpty()) {
            return inline.map(text -> PemSource.ofInline(text.position(), text.value()));
        }
        SourcePosition position = name.get().position();
        try {
            Path path =
                    position.file().toAbsolutePath().resolveSibling(name.get().value());
            return Optional.of(PemSource.ofFile(position, path));
        } catch (InvalidPathException e) {
            name.get().reject("not a file name");
            return Optional.empty();
        }
    }

    private static ClientAuth parseClientAuth(YamlMapping.Scalar text) {
        if (text.value().equals("RequireClientCert")) { // legacy spelling
            return ClientAuth.REQUIRE_ANY;
        }
        return Optional.of(text)
                .filter(name -> name.checkOneOf(ClientAuth.CONFIG_NAMES))
                .flatMap(name -> ClientAuth.of(name.value()))
                .orElse(ClientAuth.REQUIRE_AND_VERIFY); // avoids follow-on errors for an unknown value
    }

    private List<String> readProtocols() {
        String min = readVersion("min_version", PROTOCOLS.firstKey());
        String max = readVersion("max_version", PROTOCOLS.lastKey());
        if (max.compareTo(PROTOCOLS.firstKey()) < 0) {
            section.reject("max_version", "Java does not support TLS 1.0 and 1.1; expected TLS12 or TLS13");
        } else if (min.compareTo(max) > 0) {
            section.reject("min_version", "is newer than max_version, " + max);
        } else if (min.compareTo(PROTOCOLS.firstKey()) < 0) {
            errors.addWarning(
                    section.positionOf("min_version"),
                    "min_version: Java does not support TLS 1.0 and 1.1; clients need TLS 1.2");
        }
        return PROTOCOLS.entrySet().stream()
                .filter(each ->
                        each.getKey().compareTo(min) >= 0 && each.getKey().compareTo(max) <= 0)
                .map(Map.Entry::getValue)
                .toList();
    }

    private String readVersion(String key, String defaultVersion) {
        return section.readScalar(key)
                .filter(text -> text.checkOneOf(VERSIONS))
                .map(YamlMapping.Scalar::value)
                .orElse(defaultVersion);
    }

    private List<String> readCipherSuites(List<String> protocols) {
        List<YamlMapping.Scalar> suiteNames = section.readScalarList("cipher_suites").stream()
                .filter(text -> text.checkOneOf(CipherSuites.KNOWN_SUITES))
                .toList();
        List<String> suites = new ArrayList<>();
        if (suiteNames.isEmpty()) {
            return suites;
        }
        if (protocols.contains(PROTOCOLS.get("TLS13"))) {
            suites.addAll(CipherSuites.TLS13_SUITES); // not configurable in Go
        }
        for (YamlMapping.Scalar name : suiteNames) {
            if (!CipherSuites.isSupported(name.value())) {
                errors.addWarning(
                        name.position(), "cipher_suites: this version of Java does not support " + name.value());
            } else if (!CipherSuites.TLS13_SUITES.contains(name.value())) {
                suites.add(name.value());
            }
        }
        if (suites.isEmpty()) {
            section.reject("cipher_suites", "none of these can be used");
        }
        return suites;
    }

    private List<String> readCurves() {
        List<String> curves = section.readScalarList("curve_preferences").stream()
                .filter(text -> text.checkOneOf(Curves.JDK_NAMES.keySet()))
                .map(text -> Curves.JDK_NAMES.get(text.value()))
                .toList();
        if (!curves.isEmpty() && !Curves.areSupported(curves)) {
            section.reject("curve_preferences", Curves.unsupportedMessage(curves));
        }
        return curves;
    }
}
