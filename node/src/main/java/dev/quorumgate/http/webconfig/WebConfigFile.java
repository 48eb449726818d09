package dev.quorumgate.http.webconfig;

import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.tls.BoundedFileReader;
import dev.quorumgate.common.tls.CertificateChain;
import dev.quorumgate.common.tls.FileWatcher;
import dev.quorumgate.common.yaml.SourcePosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current web configuration, and reloads it when the file or a referenced PEM file changes. Any thread may
 * read the {@link #state}.
 */
public final class WebConfigFile implements Closeable {
    public static final String LOCK_REASON = "this node rejects all requests, because it cannot apply its changed"
            + " --web.config.file; its log and 'quorumgate doctor' show the error";

    private static final Logger logger = LoggerFactory.getLogger(WebConfigFile.class);

    private final Optional<Path> file;
    private final List<Consumer<State>> listeners = new CopyOnWriteArrayList<>();
    private final FileWatcher watcher = new FileWatcher(this::reload);
    private final SingleThreadExecutor thread = new SingleThreadExecutor("web-config");

    private volatile State state = new State(WebConfig.NONE, Optional.empty());
    private volatile Optional<String> reloadError = Optional.empty();

    /**
     * The last valid web configuration.
     *
     * @param tls the certificates and key loaded for {@code config.tls()}, or empty if TLS is disabled
     */
    public record State(WebConfig config, Optional<TlsMaterial> tls) {}

    private WebConfigFile(Optional<Path> file) {
        this.file = file;
    }

    /**
     * Loads the web configuration file and the PEM files that it references.
     *
     * @param file the file, or empty to disable TLS and basic auth
     * @throws InvalidWebConfigException if a file is invalid; lists all errors
     */
    public static WebConfigFile open(Optional<Path> file) throws InvalidWebConfigException {
        WebConfigFile configFile = new WebConfigFile(file);
        if (file.isPresent()) {
            ValidationErrors<SourcePosition> errors = new ValidationErrors<>();
            WebConfig config = configFile.parseConfig(configFile.readFile(file.get(), errors), file.get(), errors);
            Optional<TlsMaterial> material = configFile.loadTlsMaterial(config, errors);
            if (!errors.isEmpty()) {
                throw new InvalidWebConfigException(errors.errors());
            }
            config.warnings().forEach(logger::warn);
            configFile.state = new State(config, material);
        }
        return configFile;
    }

    public State state() {
        return state;
    }

    /** Returns why the last reload failed, or empty if the current files are valid. */
    public Optional<String> reloadError() {
        return reloadError;
    }

    /** Returns why the node rejects all requests, or empty if it does not. Anonymous clients may see the reason. */
    public Optional<String> lockReason() {
        return state.config().isLocked() ? Optional.of(LOCK_REASON) : Optional.empty();
    }

    /** Returns a warning if the certificate in use has expired or is not yet valid. */
    public Optional<String> expiryWarning() {
        return state.tls()
                .flatMap(tls -> tls.certificateChain().validityErrorAt(Instant.now()))
                .map(message ->
                        "--web.config.file: " + message + ", so clients that verify it cannot connect; renew it");
    }

    /** Registers a listener that is called with each reloaded configuration. */
    public void onChange(Consumer<State> listener) {
        listeners.add(listener);
    }

    /** Starts watching the files for changes, until {@link #close} is called. */
    public void startWatching() {
        if (file.isPresent()) {
            expiryWarning().ifPresent(logger::warn);
            thread.schedulePeriodically(FileWatcher.PERIOD_MILLIS, watcher::poll);
        }
    }

    @Override
    public void close() {
        thread.close();
    }

    private void reload() {
        Path path = file.orElseThrow();
        State previous = state;
        ValidationErrors<SourcePosition> errors = new ValidationErrors<>();
        String text = readFile(path, errors);
        WebConfig config = parseConfig(text, path, errors);
        // A truncated file is often still valid, and must not disable authentication.
        if (!previous.config().passwords().isEmpty() && config.passwords().isEmpty() && errors.isEmpty()) {
            errors.add(
                    SourcePosition.startOf(path),
                    "basic_auth_users has no users any more; restart the node to disable basic auth");
        } else if (previous.config().requiresLogin() && !config.requiresLogin() && errors.isEmpty()) {
            errors.add(
                    SourcePosition.startOf(path),
                    "auth_proxy_addresses is gone; restart the node to disable authentication");
        }
        if (!errors.isEmpty()) {
            // The file may be an attempt to add the first user, or to restrict client certificates.
            state = new State(previous.config().lockIfOpen(TlsReader.mentionsAllowedNames(text)), previous.tls());
            reloadError = formatErrors(errors, state);
            logger.error(
                    "the web configuration is invalid; the node {}: {}",
                    state.config().isLocked() ? "rejects all requests until it is valid" : "keeps the last valid one",
                    errors);
            return;
        }
        warnIfRestartRequired(previous.config(), config);
        State next = applyTls(previous, config, path, errors);
        boolean isRepaired = reloadError.isPresent() && errors.isEmpty();
        state = next;
        reloadError = formatErrors(errors, next);
        if (!next.equals(previous) || isRepaired) {
            config.warnings().forEach(logger::warn);
            expiryWarning().ifPresent(logger::warn);
            listeners.forEach(listener -> listener.accept(next));
            logger.atInfo().addKeyValue("file", path).log("web configuration reloaded");
        }
    }

    /** Returns the state for a valid file. It has the previous TLS settings if the new ones cannot take effect. */
    private State applyTls(State previous, WebConfig config, Path path, ValidationErrors<SourcePosition> errors) {
        Optional<WebConfig.Tls> current = previous.config().tls();
        State unchanged = new State(config.withTls(current), previous.tls());
        if (config.tls().isEmpty()) {
            return unchanged;
        }
        WebConfig.Tls wanted = config.tls().get();
        Optional<TlsMaterial> material = loadTlsMaterial(config, errors);
        // Like the last user, a restriction may be missing only because the file is truncated.
        Optional<String> missingKey = current.flatMap(tls -> tls.findRestrictionMissingFrom(wanted));
        if (missingKey.isPresent()) {
            errors.add(
                    SourcePosition.startOf(path),
                    missingKey.get()
                            + " no longer restricts clients as before; restart the node to admit more clients");
            logger.error("the node keeps its TLS settings: {}", errors);
            return unchanged;
        }
        boolean canApply = current.isPresent() && material.isPresent();
        if (!canApply
                && wanted.clientAuth().requiresCertificate()
                && current.filter(wanted::hasSameClientPolicy).isEmpty()) {
            if (current.isEmpty()) {
                errors.add(
                        SourcePosition.startOf(path), "client certificates need TLS; restart the node to turn it on");
            }
            State next = new State(
                    unchanged.config().lockIfOpen(!wanted.clientAllowedNames().isEmpty()), previous.tls());
            logger.error(
                    "the new settings for client certificates are not in effect{}: {}",
                    next.config().isLocked() ? ", so the node rejects all requests" : "",
                    errors);
            return next;
        }
        if (!errors.isEmpty()) {
            logger.error("the new certificates are unusable; the node keeps the old ones: {}", errors);
        }
        return canApply ? new State(config, material) : unchanged;
    }

    private static Optional<String> formatErrors(ValidationErrors<SourcePosition> errors, State next) {
        return errors.isEmpty()
                ? Optional.empty()
                : Optional.of(errors + (next.config().isLocked() ? "; meanwhile, the node rejects all requests" : ""));
    }

    private static void warnIfRestartRequired(WebConfig previous, WebConfig config) {
        if (previous.tls().isPresent() != config.tls().isPresent()) {
            logger.warn("to turn TLS on or off, restart the node");
        }
        if (previous.http2() != config.http2() || !previous.rateLimit().equals(config.rateLimit())) {
            logger.warn("to change http2 or rate_limit, restart the node");
        }
    }

    private String readFile(Path path, ValidationErrors<SourcePosition> errors) {
        watcher.watch(List.of(path));
        try {
            return BoundedFileReader.readText(path);
        } catch (IOException e) {
            errors.add(SourcePosition.startOf(path), String.valueOf(e.getMessage()));
            return "{}";
        }
    }

    private WebConfig parseConfig(String text, Path path, ValidationErrors<SourcePosition> errors) {
        // Many programs empty a file before they write it, which must not unlock the node.
        if (text.isBlank() && state.config().isLocked()) {
            errors.add(SourcePosition.startOf(path), "the file is empty; to run without authentication, write {}");
        }
        return WebConfigReader.read(text, path, errors);
    }

    /**
     * Loads the certificates and key, and watches their files. Invalid files are watched too, because they may be
     * written or repaired later.
     */
    private Optional<TlsMaterial> loadTlsMaterial(WebConfig config, ValidationErrors<SourcePosition> errors) {
        return config.tls().flatMap(tls -> {
            watcher.watch(Stream.of(Optional.of(tls.certificate()), Optional.of(tls.key()), tls.clientCa())
                    .flatMap(Optional::stream)
                    .flatMap(source -> source.file().stream())
                    .toList());
            return TlsMaterial.load(tls, errors).map(loaded -> keepValidCertificate(loaded, tls.certificate(), errors));
        });
    }

    /**
     * Keeps the current certificate if it is valid and the newly loaded certificate is outside its validity period. New
     * client CAs still apply, because they may revoke access. If neither certificate is valid, the new one is served,
     * since clients that skip verification accept it.
     */
    private TlsMaterial keepValidCertificate(
            TlsMaterial loaded, PemSource source, ValidationErrors<SourcePosition> errors) {
        if (state.tls().isEmpty()) {
            return loaded;
        }
        TlsMaterial current = state.tls().get();
        CertificateChain previous = current.certificateChain();
        CertificateChain next = CertificateChain.buildPathTo(
                List.of(previous.caName()), loaded.certificateChain().certificates());
        Instant now = Instant.now();
        if (!previous.isValidAt(now) || !next.caName().equals(previous.caName())) {
            // Clients may trust a CA in the middle of either chain, so only the leaves are certain to matter.
            previous = new CertificateChain(List.of(previous.leaf()));
            next = new CertificateChain(List.of(next.leaf()));
        }
        Optional<String> validityError = next.validityErrorAt(now);
        if (validityError.isEmpty() || !previous.isValidAt(now)) {
            return loaded;
        }
        String name = source.file().map(path -> "'" + path + "'").orElse("it");
        if (now.isAfter(next.expiry())) {
            errors.add(source.position(), validityError.get() + "; replace " + name);
        } else {
            errors.add(source.position(), validityError.get() + "; the node loads " + name + " at that time");
            watcher.reloadAt(next.validFrom());
        }
        return new TlsMaterial(current.credentials(), loaded.clientCaCerts());
    }
}
