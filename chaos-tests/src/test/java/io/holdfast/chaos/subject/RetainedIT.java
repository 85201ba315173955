package io.holdfast.chaos.subject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.v1.DeleteRetainedRequest;
import io.holdfast.v1.ListRetainedRequest;
import io.holdfast.v1.ListRetainedResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.RestoreRetainedRequest;
import io.holdfast.v1.RetainedMessage;
import io.holdfast.v1.RetainedServiceGrpc;
import io.holdfast.v1.RetainedServiceGrpc.RetainedServiceBlockingStub;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RetainedService on three nodes. */
@Tag("both-engines")
class RetainedIT {
    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of("limits.retained-size=3MiB"));

        assertThat(list(1, "")).isEmpty();
    }

    @AfterAll
    static void stop() {
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldListAndDeleteAtAnyNodeWhatAnotherHasRestored() {
        List<RetainedMessage> many = IntStream.range(0, 750)
                .mapToObj(i -> message("many." + (1_000 + i) + ".on", "x"))
                .toList();
        RetainedMessage timed = message("timed.1%2E2", "x").toBuilder()
                .setRetainTime(Timestamps.fromSeconds(1_000))
                .setExpireTime(Timestamps.fromSeconds(9_000_000_000L))
                .build();
        RetainedMessage expired = message("timed.out", "x").toBuilder()
                .setExpireTime(Timestamps.fromSeconds(1))
                .build();

        assertThat(restore(1, many)).isEqualTo(750);
        assertThat(restore(2, List.of(timed, expired, message("many.1000.on", "again"))))
                .isEqualTo(1);

        assertThat(list(3, "many.*.on"))
                .map(one -> one.getRecord().getSubject())
                .isEqualTo(
                        many.stream().map(one -> one.getRecord().getSubject()).toList());
        assertThat(list(1, "timed.>")).singleElement().satisfies(found -> {
            assertThat(found.getPath()).isEqualTo("timed/1.2");
            assertThat(found.getRetainTime()).isEqualTo(timed.getRetainTime());
            assertThat(found.getExpireTime()).isEqualTo(timed.getExpireTime());
        });
        assertThat(delete(2, "many.>")).isEqualTo(750);
        assertThat(list(1, "many.>")).isEmpty();
        assertThat(list(3, "timed.>")).hasSize(1);
    }

    @Test
    void shouldRefuseMessagesAboveTheLimitUntilOthersAreDeleted() {
        String large = "x".repeat(1_000_000);
        for (int node = 1; node <= 3; node++) {
            restore(node, List.of(message("large." + node, large)));
        }

        assertThatThrownBy(() -> restore(1, List.of(message("large.4", large))))
                .hasMessageContaining("limits.retained-size");
        delete(2, "large.1");

        assertThat(restore(1, List.of(message("large.4", large)))).isEqualTo(1);
        assertThat(list(2, "large.*"))
                .map(one -> one.getRecord().getValue().size())
                .containsExactly(1_000_000, 1_000_000, 1_000_000);
        delete(3, "large.*");
    }

    @Test
    void shouldRetainNothingNewOnAFullDisk() throws IOException {
        try (EmbeddedCluster full = EmbeddedCluster.startWith(1, List.of("storage.disk-free-min=1000TiB"))) {
            RestoreRetainedRequest request = RestoreRetainedRequest.newBuilder()
                    .addMessages(message("a", "x"))
                    .build();

            assertThatThrownBy(() ->
                            RetainedServiceGrpc.newBlockingStub(full.channel(1)).restoreRetained(request))
                    .hasMessageContaining("nearly full");
            full.passed();
        }
    }

    @Test
    void shouldRefuseInvalidRequests() {
        assertThatThrownBy(() -> delete(1, "")).hasMessageContaining("name the subject");
        assertThatThrownBy(() -> list(1, "a..b")).hasMessageContaining("empty token");
        assertThatThrownBy(() -> restore(1, List.of(message("a.*", "x")))).hasMessageContaining("wildcards");
        assertThatThrownBy(() -> restore(1, List.of(message("a", "")))).hasMessageContaining("a value");
        assertThatThrownBy(() -> restore(1, Collections.nCopies(1_001, message("a", "x"))))
                .hasMessageContaining("at most 1000 retained messages");
        assertThatThrownBy(() -> service(1)
                        .listRetained(ListRetainedRequest.newBuilder()
                                .setPageToken("a..b")
                                .build()))
                .hasMessageContaining("page token");
    }

    private static RetainedMessage message(String subject, String value) {
        return RetainedMessage.newBuilder()
                .setRecord(Record.newBuilder().setSubject(subject).setValue(ByteString.copyFromUtf8(value)))
                .build();
    }

    private static int restore(int node, List<RetainedMessage> messages) {
        return service(node)
                .restoreRetained(RestoreRetainedRequest.newBuilder()
                        .addAllMessages(messages)
                        .build())
                .getRestored();
    }

    private static long delete(int node, String filter) {
        return service(node)
                .deleteRetained(
                        DeleteRetainedRequest.newBuilder().setFilter(filter).build())
                .getDeleted();
    }

    private static List<RetainedMessage> list(int node, String filter) {
        List<RetainedMessage> all = new ArrayList<>();
        ListRetainedRequest.Builder request = ListRetainedRequest.newBuilder().setFilter(filter);
        do {
            ListRetainedResponse page = service(node).listRetained(request.build());
            all.addAll(page.getMessagesList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return all;
    }

    private static RetainedServiceBlockingStub service(int node) {
        return RetainedServiceGrpc.newBlockingStub(cluster.channel(node)).withWaitForReady();
    }
}
