package dev.quorumgate.http.webconfig;

import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.tls.BoundedFileReader;
import dev.quorumgate.common.tls.InvalidPemException;
import dev.quorumgate.common.yaml.SourcePosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The source of PEM certificates or a PEM private key: either a file or an inline value.
 *
 * @param position the position of the setting in the configuration file
 * @param file the PEM file, or empty if the PEM is inline
 * @param inline the inline PEM, or an empty string if the PEM is in a file
 */
public record PemSource(SourcePosition position, Optional<Path> file, Secret inline) {
    interface PemParser<T> {
        T parse(String pem) throws InvalidPemException;
    }

    static PemSource ofFile(SourcePosition position, Path file) {
        return new PemSource(position, Optional.of(file), new Secret(""));
    }

    static PemSource ofInline(SourcePosition position, String pem) {
        return new PemSource(position, Optional.empty(), new Secret(pem));
    }

    /** Reads and parses the PEM. On failure, records a validation error and returns empty. */
    <T> Optional<T> read(PemParser<T> parser, ValidationErrors<SourcePosition> errors) {
        try {
            return Optional.of(parser.parse(file.isPresent() ? BoundedFileReader.readText(file.get()) : inline.text()));
        } catch (InvalidPemException e) {
            errors.add(position, file.map(path -> "file '" + path + "' ").orElse("the inline value ") + e.getMessage());
        } catch (IOException e) {
            errors.add(position, String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }
}
