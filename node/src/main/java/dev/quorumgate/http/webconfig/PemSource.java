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
 * @param place the position of the setting in the configuration file
 * @param file the PEM file, or empty if the PEM is inline
 * @param inline the inline PEM, or an empty string if the PEM is in a file
 */
public record PemSource(SourcePosition place, Optional<Path> file, Secret inline) {
    interface Reading<T> {
        T read(String pem) throws InvalidPemException;
    }

    static PemSource inFile(SourcePosition place, Path file) {
        return new PemSource(place, Optional.of(file), new Secret(""));
    }

    static PemSource inline(SourcePosition place, String pem) {
        return new PemSource(place, Optional.empty(), new Secret(pem));
    }

    /** Reads and parses the PEM. On failure, records a validation error and returns empty. */
    <T> Optional<T> read(Reading<T> reading, ValidationErrors<SourcePosition> problems) {
        try {
            return Optional.of(reading.read(file.isPresent() ? BoundedFileReader.text(file.get()) : inline.text()));
        } catch (InvalidPemException e) {
            problems.add(place, file.map(path -> "file '" + path + "' ").orElse("the inline value ") + e.getMessage());
        } catch (IOException e) {
            problems.add(place, String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }
}
