package io.holdfast.node.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.internal.v1.ChangePermissionsCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.OfferQuestionsRequest;
import io.holdfast.internal.v1.PutUserCommand;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.FakeClient;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.v1.Action;
import io.holdfast.v1.Permission;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.ScheduledRecord;
import io.holdfast.v1.WatchPreparedRequest;
import io.holdfast.v1.WatchPreparedResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PreparedWatchersTest {
    private final ClusterState state = new ClusterState("cluster", 1);
    private final PreparedWatchers watchers =
            new PreparedWatchers(state, new AccessControl(state, true, (context, call, needs, refusal) -> {}));
    private long index;

    private void apply(MetadataCommand.Builder command) throws IOException {
        state.publish(MetadataCommands.apply(state.image(), ++index, 0, command.build(), MetadataReply.newBuilder()));
    }

    private static Permission publishing(String user) {
        return Permission.newBuilder()
                .setGrantee(user)
                .setAction(Action.ACTION_PUBLISH)
                .setResourceType(ResourceType.RESOURCE_TYPE_TOPIC)
                .setResource(user + ".*")
                .build();
    }

    private void startAt(int level) throws IOException {
        for (int node = 1; node <= 2; node++) {
            apply(MetadataCommand.newBuilder()
                    .setRegisterNode(RegisterNodeCommand.newBuilder()
                            .setNode(NodeRow.newBuilder().setNodeId(node).setFeatureLevel(level))));
        }
        apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(level)));
        for (String user : List.of("shop", "bank")) {
            apply(MetadataCommand.newBuilder()
                    .setPutUser(PutUserCommand.newBuilder()
                            .setUser(UserRow.newBuilder().setName(user))));
            apply(MetadataCommand.newBuilder()
                    .setChangePermissions(ChangePermissionsCommand.newBuilder().addGranted(publishing(user))));
        }
    }

    private FakeClient<WatchPreparedResponse> watch(String user, String group, MemoryGrant memory) {
        FakeClient<WatchPreparedResponse> client = new FakeClient<>();
        RequestContext context = new RequestContext(
                Caller.proven(Principal.ofUser(user)), "", 0, false, false, new CompletableFuture<>());
        watchers.watch(context.withAllowance(memory), client)
                .receive(WatchPreparedRequest.newBuilder()
                        .setProducerGroup(group)
                        .build());
        client.received.remove(WatchPreparedResponse.getDefaultInstance());
        return client;
    }

    private FakeClient<WatchPreparedResponse> watch() {
        return watch("shop", "tills", MemoryGrant.UNLIMITED);
    }

    private boolean offer() {
        return watchers.offer(OfferQuestionsRequest.newBuilder()
                                .setTopic("shop.orders")
                                .addRecords(ScheduledRecord.newBuilder().setPreparedBy("tills"))
                                .build())
                        .join()
                        .getScheduleIdsCount()
                == 1;
    }

    @Test
    void shouldAskOneWatcherOfTheGroupWhileItMayPublish() throws IOException {
        startAt(FeatureLevel.FOURTH);
        watch("bank", "tills", MemoryGrant.UNLIMITED);
        watch("shop", "others", MemoryGrant.UNLIMITED);
        assertThat(offer()).isFalse();

        FakeClient<WatchPreparedResponse> one = watch();
        FakeClient<WatchPreparedResponse> other = watch();
        assertThat(offer()).isTrue();
        assertThat(one.received.size() + other.received.size()).isEqualTo(1);

        apply(MetadataCommand.newBuilder()
                .setChangePermissions(ChangePermissionsCommand.newBuilder().addRevoked(publishing("shop"))));
        assertThat(offer()).isFalse();
    }

    @Test
    void shouldPassOverWatchersThatAreSlowOrGoneOrLackMemory() throws IOException {
        startAt(FeatureLevel.FOURTH);
        FakeClient<WatchPreparedResponse> slow = watch();
        slow.ready = false;
        watch().onCancel.run();
        watch("shop", "tills", MemoryGrant.upTo(1));
        assertThat(offer()).isFalse();

        slow.ready = true;
        assertThat(offer()).isTrue();
        assertThat(slow.received).hasSize(1);
    }

    @Test
    void shouldEndTheWatchesOfANodeThatIsCutOff() throws IOException {
        startAt(FeatureLevel.FOURTH);
        FakeClient<WatchPreparedResponse> client = watch();
        assertThat(watchers.areCutOff()).isFalse();
        state.setDown(2, true);
        assertThat(watchers.areCutOff()).isTrue();

        watchers.endCutOff();

        assertThat(client.ended).containsExactly("ERROR_REASON_UNAVAILABLE");
        assertThat(offer()).isFalse();
    }
}
