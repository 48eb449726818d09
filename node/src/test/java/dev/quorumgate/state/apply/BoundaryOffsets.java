package dev.quorumgate.state.apply;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a parameterized test with the offsets -1, 0 and 1, to cover the values just below, at and just above a limit.
 * For time limits, the offset is in nanoseconds.
 */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@ValueSource(ints = {-1, 0, 1})
public @interface BoundaryOffsets {}
