package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.TransactionSettings;
import io.holdfast.client.TransactionStatus;
import io.holdfast.record.KeyHash;
import java.util.List;
import java.util.stream.IntStream;

/** From level 5 on: more transactional ids in one shard than it keeps in memory. */
record StoredArchivedIds(HoldfastClient client, String prefix) {
    private static final int SHARDS = 8;
    private static final int IDS = 1_010;

    private List<String> ids() {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> prefix + "-" + number)
                .filter(id -> KeyHash.partition(KeyHash.of(id.getBytes(UTF_8)), SHARDS) == 0)
                .limit(IDS)
                .toList();
    }

    void write() {
        ids().forEach(this::open);
    }

    private void open(String id) {
        client.newTransactionalProducer(TransactionSettings.of(id), ProducerSettings.DEFAULT)
                .close();
    }

    /** A recovery has fenced the producers, also those of the ids that are only on disk. */
    void assertFenced() {
        String oldest = ids().get(0);
        long before = client.transactions().describe(oldest).status().producerId();
        open(oldest);
        assertThat(client.transactions().describe(oldest).status().producerId()).isGreaterThan(before);
    }

    void assertKept() {
        assertThat(client.transactions().list()).map(TransactionStatus::id).containsAll(ids());
        String oldest = ids().get(0);
        TransactionStatus before = client.transactions().describe(oldest).status();
        open(oldest);
        TransactionStatus after = client.transactions().describe(oldest).status();
        assertThat(after.producerId()).isEqualTo(before.producerId());
        assertThat(after.epoch()).isGreaterThan(before.epoch());
    }
}
