package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.client.HoldfastClient;
import io.holdfast.v1.RetainedMessage;
import java.util.List;
import java.util.stream.IntStream;

/** From level 3 on, retained messages in several shards. A lookup of one subject asks only the shard of its hash. */
record StoredRetainedShards(HoldfastClient client) {
    static final String SETTING = "sessions.message-partitions: 3";

    private static List<String> subjects(String prefix) {
        return IntStream.range(0, 20).mapToObj(n -> prefix + "." + n).toList();
    }

    void write(String prefix) {
        client.backups()
                .restoreRetained(subjects(prefix).stream()
                        .map(subject -> RetainedMessage.newBuilder()
                                .setRecord(io.holdfast.v1.Record.newBuilder()
                                        .setSubject(subject)
                                        .setValue(ByteString.copyFromUtf8(subject)))
                                .build()
                                .toByteArray())
                        .toList());
    }

    void assertKept(String prefix) {
        assertThat(client.topics().partitions("__holdfast-retained")).hasSize(3);
        for (String subject : subjects(prefix)) {
            assertThat(client.retained().list(subject, "", 0).messages())
                    .map(retained -> retained.message().text())
                    .containsExactly(subject);
        }
    }
}
