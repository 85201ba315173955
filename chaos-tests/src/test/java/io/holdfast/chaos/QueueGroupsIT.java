package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.FieldMask;
import com.google.protobuf.util.Durations;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.SeekResult;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.Forecast;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.ListQueueGroupsRequest;
import io.holdfast.v1.ListQueueGroupsResponse;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueGroupServiceGrpc.QueueGroupServiceBlockingStub;
import io.holdfast.v1.UpdateQueueGroupRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Settings, limits and positions of queue groups. */
@Tag("smoke")
class QueueGroupsIT extends QueueCluster {
    @Test
    void shouldSayHowLongItTakesUntilAGroupIsDone() {
        client.topics().create("rates", 1, 3);
        client.queueGroups().create("rates", "g", QueueGroupConfig.builder().build());
        publish("rates", 300); // 5 a second, over the last minute
        QueueGroupDescription.Partition before =
                client.queueGroups().describe("rates", "g").partitions().get(0);
        assertThat(before.producedPerSecond()).isEqualTo(5);
        assertThat(before.drain() != null).as("no member settles records").isFalse();

        for (int i = 0; i < 5; i++) {
            queue(i).poll(ask("rates", "m", 20).build())
                    .getDeliveriesList()
                    .forEach(delivery -> settle(0, "rates", settlement(delivery, Outcome.OUTCOME_ACCEPT)));
        }
        QueueGroupDescription.Partition after =
                client.queueGroups().describe("rates", "g").partitions().get(0);
        assertThat(after.settledPerSecond()).isGreaterThan(after.producedPerSecond());
        // The speed of the machine decides whether the group counts as one that keeps up. ForecastTest has each case.
        long expectedMillis = Forecast.drain(
                        200,
                        Durations.fromMillis(after.oldestAge().toMillis()),
                        after.producedPerSecond(),
                        after.settledPerSecond())
                .map(Durations::toMillis)
                .orElseThrow();
        assertThat(after.drain()).hasMillis(expectedMillis);
    }

    @Test
    void shouldHandOutNothingWhilePausedAndObeyItsLimits() {
        client.topics().create("limits", 1, 3);
        publish("limits", 20);
        QueueGroupConfig limited =
                QueueGroupConfig.builder().inFlightMax(5).memberInFlightMax(3).build();
        client.queueGroups().create("limits", "g", limited);
        assertThat(queue(0).poll(ask("limits", "a", 10).build()).getDeliveriesCount())
                .isEqualTo(3);
        assertThat(queue(1).poll(ask("limits", "b", 10).build()).getDeliveriesCount())
                .isEqualTo(2);
        assertThat(queue(1).poll(ask("limits", "c", 10).setWait(millis(100)).build())
                        .getDeliveriesCount())
                .isZero();
        assertThat(client.queueGroups()
                        .explain(TopicPartition.of("limits", 0), 9, "g")
                        .explanation())
                .anyMatch(line -> line.contains("its limit of leased records in this partition"));
        client.queueGroups()
                .update(
                        "limits",
                        "g",
                        limited.toBuilder().inFlightMax(20).paused(true).build());
        assertThat(queue(1).poll(ask("limits", "c", 10).setWait(millis(100)).build())
                        .getDeliveriesCount())
                .isZero();
        CompletableFuture<PollResponse> waiting = CompletableFuture.supplyAsync(
                () -> queue(1).poll(ask("limits", "c", 10).build()));
        client.queueGroups()
                .update("limits", "g", limited.toBuilder().inFlightMax(20).build());
        assertThat(waiting.join().getDeliveriesCount()).isEqualTo(3);
    }

    @Test
    void shouldSeekToWhereThePlanSaid() {
        client.topics().create("seek", 1, 3);
        publish("seek", 10);
        List<Delivery> held = queue(0).poll(ask("seek", "m", 4).build()).getDeliveriesList();
        Position five = Position.offset(5);
        SeekResult plan =
                client.queueGroups().planSeek("seek", "g", List.of(), five).get(0);
        assertThat(plan.from()).isZero();
        assertThat(plan.to()).isEqualTo(5);
        assertThat(settle(0, "seek", settlement(held.get(0), Outcome.OUTCOME_ACCEPT))
                        .getReason())
                .as("a plan changes nothing")
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_UNSPECIFIED);
        client.queueGroups().seek("seek", "g", List.of(), five);
        assertThat(settle(0, "seek", settlement(held.get(1), Outcome.OUTCOME_ACCEPT))
                        .getReason())
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_LEASE_LOST);
        assertThat(value(pollOne(0, "seek"))).isEqualTo("v5");
        client.queueGroups().seek("seek", "g", List.of(), Position.earliest());
        assertThat(value(pollOne(0, "seek"))).isEqualTo("v0");
        assertThat(client.queueGroups()
                        .seek("seek", "g", List.of(), Position.offset(99))
                        .get(0)
                        .error()
                        .reason())
                .isEqualTo(ErrorReason.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void shouldBeginWhereTheGroupSays() {
        client.topics().create("begin", 1, 3);
        publish("begin", 5);
        client.queueGroups()
                .create(
                        "begin",
                        "g",
                        QueueGroupConfig.builder().start(Position.latest()).build());
        publish("begin", 3);
        PollResponse response = queue(0).poll(ask("begin", "m", 10).build());
        assertThat(response.getDeliveries(0).getRecord().getOffset()).isEqualTo(5);
    }

    @Test
    void shouldCreateAGroupOnlyIfThePollSaysSo() {
        client.topics().create("asked", 1, 3);
        publish("asked", 1);
        PollRequest poll = ask("asked", "m", 1).clearCreateWith().build();

        assertThatThrownBy(() -> queue(0).poll(poll))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND));
        assertThat(client.queueGroups().list("asked")).isEmpty();

        QueueConfig config = QueueConfig.newBuilder().setFailuresMax(7).build();
        assertThat(queue(1).poll(poll.toBuilder().setCreateWith(config).build()).getDeliveriesCount())
                .isEqualTo(1);
        assertThat(client.queueGroups().get("asked", "g").config().failuresMax())
                .isEqualTo(7);
    }

    @Test
    void shouldChangeOnlyTheSettingsThatAnUpdateNames() {
        client.topics().create("masked", 1, 3);
        QueueGroup created = client.queueGroups()
                .create("masked", "g", QueueGroupConfig.builder().failuresMax(7).build());
        QueueGroupServiceBlockingStub groups = QueueGroupServiceGrpc.newBlockingStub(cluster.channel(1));
        UpdateQueueGroupRequest pause = UpdateQueueGroupRequest.newBuilder()
                .setTopic("masked")
                .setName("g")
                .setConfig(QueueConfig.newBuilder().setPaused(true).setFailuresMax(9))
                .setUpdateMask(FieldMask.newBuilder().addPaths("paused"))
                .setExpectedVersion(created.version())
                .build();

        io.holdfast.v1.QueueGroup paused = groups.updateQueueGroup(pause).getGroup();

        assertThat(paused.getConfig().getPaused()).isTrue();
        assertThat(paused.getConfig().getFailuresMax()).isEqualTo(7);
        assertThat(paused.getVersion()).isGreaterThan(created.version());
        assertThatThrownBy(() -> groups.updateQueueGroup(pause))
                .as("of a version that has passed")
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.ABORTED));
        assertThatThrownBy(() -> groups.updateQueueGroup(pause.toBuilder()
                        .clearUpdateMask()
                        .clearExpectedVersion()
                        .build()))
                .hasMessageContaining("update_mask");
    }

    @Test
    void shouldListGroupsInPages() {
        client.topics().create("paged", 1, 3);
        for (String name : List.of("b", "a", "c")) {
            client.queueGroups()
                    .create("paged", name, QueueGroupConfig.builder().build());
        }
        List<String> names = new ArrayList<>();
        String token = "";
        do {
            ListQueueGroupsResponse page = QueueGroupServiceGrpc.newBlockingStub(cluster.channel(2))
                    .listQueueGroups(ListQueueGroupsRequest.newBuilder()
                            .setTopic("paged")
                            .setPageSize(2)
                            .setPageToken(token)
                            .build());
            assertThat(page.getGroupsCount()).isLessThanOrEqualTo(2);
            page.getGroupsList().forEach(group -> names.add(group.getName()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        assertThat(names).containsExactly("a", "b", "c");
    }

    @Test
    void shouldForgetADeletedGroup() {
        client.topics().create("forget", 1, 3);
        publish("forget", 3);
        Delivery held = pollOne(0, "forget");
        client.queueGroups().delete("forget", "g");
        assertThatThrownBy(() -> settle(0, "forget", settlement(held, Outcome.OUTCOME_ACCEPT)))
                .hasMessageContaining("create group");
        assertThatThrownBy(() -> client.queueGroups().describe("forget", "g"))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.GROUP_NOT_FOUND));
        Delivery anew = pollOne(0, "forget"); // makes it again
        assertThat(anew.getRecord().getOffset()).isZero();
        assertThat(anew.getDeliveryCount()).isEqualTo(1);
    }
}
