package dev.quorumgate.state.apply;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays a scene three times. Its parameter is the distance from a limit: one below, none, and one above. For times, the unit is a nanosecond. */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@ValueSource(ints = {-1, 0, 1})
public @interface AroundTheLimit {}
