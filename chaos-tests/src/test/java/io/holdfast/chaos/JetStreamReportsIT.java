package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Situations that users have reported as issues of nats-io/nats-server; each test has the number of one. With
 * {@code -Dholdfast.nats=ADDRESS,ADDRESS}, they run on a cluster of that server instead.
 */
@Tag("both-engines")
class JetStreamReportsIT {
    private static final String PEER = System.getProperty("holdfast.nats");
    private static final String SHORT_WAIT = "ack_wait:300000000,";
    private static final String INTEREST = "retention:'interest'";
    private static MirrorSite site;

    private final NatsClients nats = new NatsClients();
    private JetStreamUser user;

    @BeforeAll
    static void start() throws IOException {
        if (PEER == null) {
            site = new MirrorSite(EmbeddedCluster.startWith(3, List.of(RunningCluster.NATS)));
        }
    }

    @AfterAll
    static void stop() {
        if (site != null) {
            site.close();
        }
    }

    @BeforeEach
    void connect(TestInfo test) throws Exception {
        user = new JetStreamUser(connect(1), "S" + test.getDisplayName());
    }

    @AfterEach
    void disconnect() throws InterruptedException {
        nats.close();
    }

    private Connection connect(int node) throws Exception {
        return nats.connect(PEER == null ? site.cluster().natsAddress(node) : PEER.split(",")[node - 1]);
    }

    private void given(String stream, String consumer, String letters) throws IOException {
        user.create("num_replicas:3," + stream).consumer("c", consumer);
        user.publish(letters);
    }

    private void awaitInfo(String field, long value) {
        await(field + " " + value, PATIENCE, () -> user.info("c", field) == value);
    }

    private void awaitMessages(long count) {
        await(count + " messages", PATIENCE, () -> user.messages() == count);
    }

    @Test
    @DisplayName("4112")
    void shouldKeepTheLimitOfUnacknowledgedMessagesDuringDelays() throws Exception {
        given("", "max_ack_pending:2", "abcd");
        for (int round = 0; round < 3; round++) {
            for (Message message : user.fetch("c", 2)) {
                assertThat(message.metaData().streamSequence()).isLessThan(3);
                message.nakWithDelay(200);
            }
        }
        assertThat(user.info("c", "num_ack_pending")).isEqualTo(2);
    }

    @Test
    @DisplayName("6093")
    void shouldHaveNothingPendingAfterDelayedRedeliveries() throws Exception {
        given("", "", "a".repeat(50));
        user.fetch("c", 50).forEach(message -> message.nakWithDelay(100));
        assertThat(user.work("c", 50)).doesNotHaveDuplicates();
        awaitInfo("num_ack_pending", 0);
        awaitInfo("ack_floor/stream_seq", 50);
    }

    @Test
    @DisplayName("2488")
    void shouldFindRareSubjects() throws Exception {
        given("", "filter_subject:'@.b',max_ack_pending:1", ("a".repeat(999) + "b").repeat(3));
        for (long sequence = 1000; sequence <= 3000; sequence += 1000) {
            assertThat(user.work("c", 1)).containsExactly(sequence);
        }
    }

    @Test
    @DisplayName("5727")
    void shouldRedeliverAfterAPurgeOfAnotherSubject() throws Exception {
        given("", "", "aba");
        user.fetch("c", 3).get(1).nakWithDelay(500);
        user.call("STREAM.PURGE.@", "filter:'@.a'");
        assertThat(user.info("c", "ack_floor/stream_seq")).isLessThan(2);
        assertThat(user.work("c", 1)).containsExactly(2L);
    }

    @Test
    @DisplayName("1716")
    void shouldGoOnAfterTheLastDelivery() throws Exception {
        given("", SHORT_WAIT + "max_deliver:2,max_ack_pending:1", "ab");
        assertThat(user.fetch("c", 3))
                .extracting(message -> message.metaData().streamSequence())
                .containsExactly(1L, 1L, 2L);
    }

    @Test
    @DisplayName("7984")
    void shouldGoOnAfterAnUnacknowledgedMessageIsDeleted() throws Exception {
        given("", "max_ack_pending:1,ack_wait:600000000000", "ab");
        user.fetch("c", 1);
        user.call("STREAM.MSG.DELETE.@", "seq:1");
        assertThat(user.work("c", 1)).containsExactly(2L);
    }

    @Test
    @DisplayName("7680")
    void shouldDeliverMoreWhenTheLimitRises() throws Exception {
        given("", "max_ack_pending:1,ack_wait:600000000000", "abc");
        Subscription inbox = user.pull("c", "3");
        NatsClients.next(inbox);
        user.consumer("c", "max_ack_pending:3,ack_wait:600000000000");
        assertThat(NatsClients.next(inbox).getData()).asString(UTF_8).isEqualTo("b");
    }

    @Test
    @DisplayName("3892")
    void shouldCountExactlyAfterAPartialPurge() throws Exception {
        given("", "", "ababab");
        user.call("STREAM.PURGE.@", "filter:'@.b',keep:1");
        awaitInfo("num_pending", 4);
        assertThat(user.work("c", 4)).containsExactly(1L, 3L, 5L, 6L);
    }

    @Test
    @DisplayName("2097")
    void shouldDropWhatOnlyADeletedConsumerWanted() throws Exception {
        user.create("num_replicas:3," + INTEREST).consumer("other", "filter_subject:'@.b'");
        given(INTEREST, "", "aab");
        user.call("CONSUMER.DELETE.@.c", "");
        awaitMessages(1);
        assertThat(user.work("other", 1)).containsExactly(3L);
    }

    @Test
    @DisplayName("5383")
    void shouldDropWhatNoConsumerWants() throws Exception {
        given(INTEREST, "filter_subject:'@.a'", "abba");
        awaitMessages(2);
        assertThat(user.work("c", 2)).containsExactly(1L, 4L);
        awaitMessages(0);
    }

    @Test
    @DisplayName("4878")
    void shouldDropWhatAChangedFilterLeavesOut() throws Exception {
        given(INTEREST, "filter_subject:'@.*'", "abb");
        user.consumer("c", "filter_subject:'@.a'");
        awaitMessages(1);
    }

    @Test
    @DisplayName("6538")
    void shouldKeepAMessageWhoseDeliveriesHaveFailed() throws Exception {
        given(INTEREST, "max_deliver:1", "ab");
        user.fetch("c", 1).get(0).nak();
        assertThat(user.work("c", 1)).containsExactly(2L);
        awaitMessages(1);
        user.call("STREAM.MSG.GET.@", "seq:1");
    }

    @Test
    @DisplayName("5697")
    void shouldKeepJobsThatHaveNoConsumerYet() throws Exception {
        given("retention:'workqueue'", "filter_subject:'@.a'", "baba");
        user.work("c", 2);
        awaitMessages(2);
        user.consumer("late", "filter_subject:'@.b'");
        assertThat(user.work("late", 2)).containsExactly(1L, 3L);
    }

    @Test
    @DisplayName("3653")
    void shouldFreeALockWhenItExpires() throws Exception {
        KeyValue bucket = user.createBucket(config -> config.replicas(3).ttl(Duration.ofSeconds(1)));
        bucket.create("lock", new byte[1]);
        await("the lock", PATIENCE, () -> catchThrowable(() -> bucket.create("lock", new byte[2])) == null);
        assertThat(bucket.getStatus().getBackingStreamInfo().getStreamState().getLastSequence())
                .isEqualTo(2);
    }

    @Test
    @DisplayName("4710")
    void shouldReadEachWriteAtAnotherNode() throws Exception {
        KeyValue bucket = user.createBucket(config -> config.replicas(3));
        KeyValue other = new JetStreamUser(connect(2), user.stream()).bucket();
        for (int i = 0; i < 300; i++) {
            long revision = bucket.put("key", i);
            assertThat(other.get("key")).extracting("revision").isEqualTo(revision);
        }
    }

    @Test
    @DisplayName("4445")
    void shouldApplyALowerLimitToOldMessages() throws Exception {
        given("max_msgs_per_subject:5", "", "aaaabbbb");
        user.call("STREAM.UPDATE.@", "name:'@',subjects:['@.>'],num_replicas:3,max_msgs_per_subject:1");
        awaitMessages(2);
        assertThat(user.work("c", 2)).containsExactly(4L, 8L);
    }
}
