package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.ChangePermissionsCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PutUserCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiRegistry;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Permission;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.SettleResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessGuardTest {
    private static final PollRequest POLL =
            PollRequest.newBuilder().setTopic("orders").setGroup("mail").build();

    private final ClusterState state = new ClusterState("cluster", 1);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<RequestContext> polls = new ArrayList<>();
    private final CompletableFuture<PollResponse> result = new CompletableFuture<>();
    private final RequestContext anna = new RequestContext(
            Caller.proven(Principal.ofUser("anna")),
            "",
            System.nanoTime() + Duration.ofHours(1).toNanos(),
            false,
            false,
            new CompletableFuture<>());
    private MetadataImage image = MetadataImage.EMPTY;
    private Operation<PollRequest, PollResponse> poll;

    @BeforeEach
    void guard() throws IOException {
        apply(MetadataCommand.newBuilder()
                .setPutUser(
                        PutUserCommand.newBuilder().setUser(UserRow.newBuilder().setName("anna"))));
        permit(true);
        AccessGuard guard =
                new AccessGuard(new AccessControl(state, true, new AuditLog(null)), state, Runnable::run, timer);
        guard.around(new ApiRegistry() {
                    @Override
                    public void add(ApiService service) {
                        poll = operation(service);
                    }

                    @Override
                    public void addInternal(ApiService service) {
                        throw new AssertionError("not an internal service");
                    }
                })
                .add(ApiService.of(QueueServiceGrpc.getServiceDescriptor())
                        .unary(QueueServiceGrpc.getPollMethod(), (context, request) -> {
                            polls.add(context);
                            return result;
                        })
                        .unary(
                                QueueServiceGrpc.getSettleMethod(),
                                (context, request) ->
                                        CompletableFuture.completedFuture(SettleResponse.getDefaultInstance()))
                        .streaming(QueueServiceGrpc.getReceiveMethod(), (context, to) -> {
                            throw new AssertionError("no streams here");
                        })
                        .build());
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @SuppressWarnings("unchecked") // the method determines the types
    private static Operation<PollRequest, PollResponse> operation(ApiService service) {
        return (Operation<PollRequest, PollResponse>) service.unary().stream()
                .filter(one -> one.method().equals(QueueServiceGrpc.getPollMethod()))
                .findFirst()
                .orElseThrow()
                .operation();
    }

    private void apply(MetadataCommand.Builder command) throws IOException {
        image = MetadataCommands.apply(image, image.version() + 1, 0, command.build(), MetadataReply.newBuilder());
        state.publish(image);
    }

    private void permit(boolean granted) throws IOException {
        List<Permission> consume = List.of(
                permission(ResourceType.RESOURCE_TYPE_TOPIC, "orders"),
                permission(ResourceType.RESOURCE_TYPE_GROUP, "mail"));
        ChangePermissionsCommand.Builder change = ChangePermissionsCommand.newBuilder();
        apply(MetadataCommand.newBuilder()
                .setChangePermissions(granted ? change.addAllGranted(consume) : change.addAllRevoked(consume)));
    }

    private static Permission permission(ResourceType type, String resource) {
        return Permission.newBuilder()
                .setGrantee("anna")
                .setAction(Action.ACTION_CONSUME)
                .setResourceType(type)
                .setResource(resource)
                .build();
    }

    @Test
    void shouldPassOnTheResponse() {
        CompletableFuture<PollResponse> response = poll.run(anna, POLL);
        assertThat(response).isNotDone();
        PollResponse records = PollResponse.newBuilder().setGroupId(7).build();
        result.complete(records);
        assertThat(response.join()).isEqualTo(records);
        assertThat(polls.get(0).isCancelled()).isFalse();
    }

    @Test
    void shouldRefuseAWaitingRequestOfAUserThatLosesThePermission() throws IOException {
        CompletableFuture<PollResponse> response = poll.run(anna, POLL);
        permit(false);
        assertThat(polls.get(0).isCancelled())
                .as("the operation takes back its records")
                .isTrue();
        assertThatThrownBy(response::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_PERMISSION_DENIED));
    }

    @Test
    void shouldTellTheOperationThatTheClientHasGone() {
        poll.run(anna, POLL);
        anna.cancelled().complete(null);
        assertThat(polls.get(0).isCancelled()).isTrue();
    }
}
