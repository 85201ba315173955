package io.holdfast.node.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.storage.tier.ObjectRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The test's node has the id 1. The bytes of a download are the id of the node that has read them. */
class DetoursTest implements Detours.Nodes {
    private static final ObjectRange RANGE = new ObjectRange("object", 0, 1, 0);

    private final List<Integer> asked = new ArrayList<>();
    private Set<Integer> withAccess = Set.of();
    private long minutes;

    private final Detours detours = new Detours(
            range -> {
                ByteBuffer bytes = download(1, range);
                if (bytes == null) {
                    throw new IOException("no access");
                }
                return bytes;
            },
            this,
            () -> TimeUnit.MINUTES.toNanos(minutes));

    private int reader() throws IOException {
        asked.clear();
        return detours.download(RANGE).get();
    }

    @Test
    void shouldReadThroughAnotherNodeAndTryTheStoreAgainLater() throws IOException {
        withAccess = Set.of(3);
        assertThat(reader()).isEqualTo(3);
        assertThat(asked).containsExactly(1, 2, 3);

        withAccess = Set.of(1, 3);
        assertThat(reader()).isEqualTo(3);
        assertThat(asked).containsExactly(3);

        minutes = 10;
        assertThat(reader()).isEqualTo(1);
    }

    @Test
    void shouldLeaveANodeThatNoLongerHelps() throws IOException {
        withAccess = Set.of(2);
        reader();

        withAccess = Set.of(1);
        assertThat(reader()).isEqualTo(1);
        reader();
        assertThat(asked).containsExactly(1);
    }

    @Test
    void shouldReportItsOwnFailureAfterAFewNodes() {
        assertThatThrownBy(this::reader).hasMessage("no access");
        assertThat(asked).containsExactly(1, 2, 3, 4);
    }

    @Override
    public List<Integer> others() {
        return List.of(2, 3, 4, 5, 6);
    }

    @Override
    public ByteBuffer download(int node, ObjectRange range) {
        asked.add(node);
        return withAccess.contains(node) ? ByteBuffer.wrap(new byte[] {(byte) node}) : null;
    }
}
