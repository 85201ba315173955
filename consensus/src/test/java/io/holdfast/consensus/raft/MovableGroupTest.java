package io.holdfast.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class MovableGroupTest {
    /** The compiler does not notice a missing default method, and the engine's own version would then never run. */
    @Test
    void shouldPassEachCallToTheEngine() {
        assertThat(MovableGroup.class.getMethods())
                .filteredOn(Method::isDefault)
                .isEmpty();
    }
}
