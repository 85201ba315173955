package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.ScheduleAdmin;

/** From level 4 on: an undecided prepared record, and the decisions of two others. */
record StoredPrepared(HoldfastClient client, String topic) {

    void write() {
        client.topics().create(topic, 1, 1);
        client.schedules().commit(orders().prepare("committed"));
        client.schedules().rollBack(orders().prepare("rolled back"));
        orders().prepare("open");
    }

    private PreparedOrders orders() {
        return new PreparedOrders(client, topic);
    }

    /** A backup does not have them. */
    void assertDecisionsKept() {
        ScheduleAdmin schedules = client.schedules();
        schedules.commit(topic, id(0), "committed");
        assertThatThrownBy(() -> schedules.rollBack(topic, id(0), "committed")).hasMessageContaining("was committed");
        assertThatThrownBy(() -> schedules.commit(topic, id(1), "rolled back")).hasMessageContaining("was rolled back");
    }

    private String id(int number) {
        return "253402300799000-0-" + number + "-" + client.topics().get(topic).id();
    }

    void assertCommitsOnce() {
        assertThat(client.schedules().listPrepared(topic, "", 0).totalRecords()).isOne();
        PreparedRecord repeated = orders().prepare("open");
        assertThat(repeated.id()).isEqualTo(id(2));
        client.schedules().commit(repeated);
        assertThat(orders().committed()).containsExactly("committed", "open");
        assertThat(orders().undecided()).isEmpty();
    }
}
