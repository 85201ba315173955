package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.BackupCut;
import io.holdfast.client.BackupCuts;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.Settlement;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** From level 3 on: holds of backups in a checkpoint and in the log after it, and a group whose second record was restored as settled. */
record StoredBackupHolds(HoldfastClient client) {
    private static final TopicPartition HELD = TopicPartition.of("held", 0);

    void writeFirst() {
        client.topics().create("held", 1, 1);
        client.backups().publish(HELD, Collections.nCopies(2, ProducerRecord.of("held", null, new byte[1])));
        client.queueGroups()
                .create("held", "workers", QueueGroupConfig.builder().build());
        QueueLeases leases = client.queueLeases("held", "workers", "worker");
        leases.settle(
                leases.poll(2, Duration.ofSeconds(20), Duration.ofHours(1)).get(1),
                Settlement.Outcome.ACCEPT,
                null,
                "");
        client.backups().cuts().hold(1, false);
    }

    void writeSecond() {
        BackupCuts cuts = client.backups().cuts();
        cuts.hold(2, true);
        BackupCut.QueuePosition position = cuts.take(Duration.ofSeconds(30)).queueGroups().stream()
                .filter(queue -> queue.group().topic().equals("held"))
                .findAny()
                .orElseThrow()
                .positions()
                .get(0);
        client.backups().restorePosition(HELD, "workers", position.floor(), position.deadLetterState());
        cuts.restoreQueuePart(HELD, "workers", position.settled().get(0));
    }

    /** Call it right after the start, because the holds end 30 s later. */
    void assertStored() {
        BackupCuts cuts = client.backups().cuts();
        long newest = cuts.hold(3, false);
        assertThat(List.of(cuts.hold(1, false), cuts.hold(2, false), newest)).isSorted();
        List.of(1, 2, 3).forEach(cuts::release);
        assertThat(client.queueGroups().explain(HELD, 0, "workers").phase()).isEqualTo(RecordPhase.READY);
        assertThat(client.queueGroups().explain(HELD, 1, "workers").phase()).isEqualTo(RecordPhase.SETTLED);
    }
}
