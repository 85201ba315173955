package io.holdfast.protocols.pubsub.admin;

import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.pubsub.v1.DeleteSubscriptionRequest;
import com.google.pubsub.v1.DetachSubscriptionRequest;
import com.google.pubsub.v1.DetachSubscriptionResponse;
import com.google.pubsub.v1.GetSubscriptionRequest;
import com.google.pubsub.v1.ListSubscriptionsRequest;
import com.google.pubsub.v1.ListSubscriptionsResponse;
import com.google.pubsub.v1.ModifyPushConfigRequest;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.SubscriberGrpc;
import com.google.pubsub.v1.Subscription;
import com.google.pubsub.v1.UpdateSubscriptionRequest;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.protocols.pubsub.project.GatewayProjects;
import io.holdfast.protocols.pubsub.project.ProjectSubscription;
import io.holdfast.protocols.pubsub.project.ProjectTopic;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.protocols.pubsub.resource.ResourceName.Kind;
import io.holdfast.record.ProjectNames;
import io.holdfast.record.WallClock;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.SubscriptionEntry;
import io.holdfast.v1.UpdateQueueGroupRequest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Creates, shows, changes, detaches and deletes Pub/Sub subscriptions. Any thread. */
public final class SubscriptionCalls {
    private final GatewayOperations operations;
    private final GatewayProjects projects;
    private final ResourceLookup resources;

    public SubscriptionCalls(GatewayContext gateway, ResourceLookup resources) {
        this.operations = gateway.operations();
        this.projects = resources.projects();
        this.resources = resources;
    }

    public void addTo(ApiService.Builder publisher, ApiService.Builder subscriber) {
        publisher.unary(PublisherGrpc.getDetachSubscriptionMethod(), this::detach);
        subscriber
                .unary(SubscriberGrpc.getCreateSubscriptionMethod(), this::create)
                .unary(SubscriberGrpc.getGetSubscriptionMethod(), this::get)
                .unary(SubscriberGrpc.getListSubscriptionsMethod(), this::list)
                .unary(SubscriberGrpc.getUpdateSubscriptionMethod(), this::update)
                .unary(SubscriberGrpc.getModifyPushConfigMethod(), this::modifyPush)
                .unary(SubscriberGrpc.getDeleteSubscriptionMethod(), this::delete);
    }

    private CompletableFuture<Subscription> create(RequestContext context, Subscription request) {
        String topicProject = ResourceName.parse(Kind.TOPIC, request.getTopic()).project();
        ResourceName name = request.getName().isEmpty()
                ? ResourceName.random(topicProject, Kind.SUBSCRIPTION)
                : ResourceName.parseNew(Kind.SUBSCRIPTION, request.getName());
        CreateQueueGroupRequest.Builder create = CreateQueueGroupRequest.newBuilder()
                .setName(ProjectNames.group(name.project(), name.id()))
                .setConfig(SubscriptionFields.fixed(request))
                .setEntry(SubscriptionEntry.newBuilder()
                        .setProject(name.project())
                        .setId(name.id())
                        .setCreated(Headers.timestamp(WallClock.millis())));
        return resources
                .currentTopic(context, request.getTopic())
                .thenCompose(topic -> read(
                                context,
                                request,
                                SubscriptionFields.MUTABLE,
                                create.getConfigBuilder(),
                                create.getEntryBuilder())
                        .thenCompose(ok -> create(context, name, create.setTopic(topic.name())))
                        .thenApply(group -> shown(topic, group)));
    }

    private CompletableFuture<QueueGroup> create(
            RequestContext context, ResourceName name, CreateQueueGroupRequest.Builder create) {
        // The core compares only entries, but a group of another topic can be reached by this name without one.
        if (projects.subscription(context, name.project(), name.id()) != null) {
            throw PubSubErrors.exists(name);
        }
        return CommonFields.creating(
                        name,
                        ErrorReason.ERROR_REASON_GROUP_EXISTS,
                        operations.call(context, QueueGroupServiceGrpc.getCreateQueueGroupMethod(), create.build()))
                .thenApply(response -> response.getGroup());
    }

    /** Finds the dead-letter topic, and then translates the fields. */
    private CompletableFuture<Void> read(
            RequestContext context,
            Subscription wanted,
            Set<String> fields,
            QueueConfig.Builder config,
            SubscriptionEntry.Builder entry) {
        String target = wanted.getDeadLetterPolicy().getDeadLetterTopic();
        CompletableFuture<Optional<ProjectTopic>> deadLetters =
                fields.contains(SubscriptionFields.DEAD_LETTER_POLICY) && !target.isEmpty()
                        ? resources.topic(context, target).thenApply(Optional::of)
                        : CompletableFuture.completedFuture(Optional.empty());
        return deadLetters.thenAccept(
                found -> SubscriptionFields.read(wanted, fields, found.orElse(null), config, entry));
    }

    private Subscription shown(ProjectTopic topic, QueueGroup group) {
        return shown(new ProjectSubscription(
                topic, group.getName(), group.getGroupId(), group.getVersion(), group.getConfig(), group.getEntry()));
    }

    private Subscription shown(ProjectSubscription subscription) {
        return SubscriptionFields.write(
                subscription,
                projects.namedBy(
                        subscription.entry().getProject(), subscription.config().getDeadLetterTopic()));
    }

    private CompletableFuture<Subscription> get(RequestContext context, GetSubscriptionRequest request) {
        return operations
                .admit(context)
                .thenCompose(ok -> resources.subscription(context, request.getSubscription()))
                .thenApply(this::shown);
    }

    private CompletableFuture<ListSubscriptionsResponse> list(
            RequestContext context, ListSubscriptionsRequest request) {
        String project = ResourceName.parseProject(request.getProject());
        return operations.admit(context).thenCompose(ok -> resources.current()).thenApply(ok -> {
            Page<Subscription> page = CommonFields.page(
                    projects.subscriptions(context, project).map(this::shown),
                    Subscription::getName,
                    request.getPageSize(),
                    request.getPageToken());
            return ListSubscriptionsResponse.newBuilder()
                    .addAllSubscriptions(page.items())
                    .setNextPageToken(page.nextToken())
                    .build();
        });
    }

    private CompletableFuture<Subscription> update(RequestContext context, UpdateSubscriptionRequest request) {
        Set<String> fields =
                CommonFields.maskedFields(request.getUpdateMask(), Subscription.class, SubscriptionFields.MUTABLE);
        return CommonFields.untilUnchanged(() -> resources
                .currentSubscription(context, request.getSubscription().getName())
                .thenCompose(before -> {
                    Subscription.Builder wanted = shown(before).toBuilder();
                    UpdateMask.apply(request.getUpdateMask(), request.getSubscription(), wanted);
                    QueueConfig.Builder config = before.config().toBuilder();
                    SubscriptionEntry.Builder entry = before.entry().toBuilder();
                    return read(context, wanted.build(), fields, config, entry)
                            .thenCompose(ok -> write(context, before, config.build(), entry))
                            .thenApply(group -> shown(before.topic(), group));
                }));
    }

    private CompletableFuture<QueueGroup> write(
            RequestContext context, ProjectSubscription before, QueueConfig config, SubscriptionEntry.Builder entry) {
        UpdateQueueGroupRequest.Builder update = UpdateQueueGroupRequest.newBuilder()
                .setTopic(before.topic().name())
                .setName(before.group())
                .setExpectedVersion(before.version())
                .setConfig(config)
                .setUpdateMask(CommonFields.difference(before.config(), config));
        if (ProjectNames.group(entry.getProject(), entry.getId()).equals(before.group())) {
            update.setEntry(entry);
        } else if (entry.build().equals(before.entry())) {
            // The id is TOPIC~GROUP. Only one group with this name can store an entry, so none takes it needlessly.
            update.getUpdateMaskBuilder().addPaths("paused"); // a mask must name a setting
        } else {
            update.setEntry(entry.setId(before.group()));
        }
        return operations
                .call(context, QueueGroupServiceGrpc.getUpdateQueueGroupMethod(), update.build())
                .thenApply(response ->
                        response.getGroup().toBuilder().setEntry(entry).build());
    }

    private CompletableFuture<Empty> modifyPush(RequestContext context, ModifyPushConfigRequest request) {
        if (!request.hasPushConfig()) {
            throw Refusal.invalid("set push_config: an empty one stops the delivery by push");
        }
        return update(
                        context,
                        UpdateSubscriptionRequest.newBuilder()
                                .setSubscription(Subscription.newBuilder()
                                        .setName(request.getSubscription())
                                        .setPushConfig(request.getPushConfig()))
                                .setUpdateMask(FieldMask.newBuilder().addPaths(SubscriptionFields.PUSH_CONFIG))
                                .build())
                .thenApply(changed -> Empty.getDefaultInstance());
    }

    /** The group is paused, so that neither push nor members of other protocols get its records. */
    private CompletableFuture<DetachSubscriptionResponse> detach(
            RequestContext context, DetachSubscriptionRequest request) {
        return CommonFields.untilUnchanged(() -> resources
                        .currentSubscription(context, request.getSubscription())
                        .thenCompose(before -> write(
                                context,
                                before,
                                before.config().toBuilder().setPaused(true).build(),
                                before.entry().toBuilder().setDetached(true))))
                .thenApply(group -> DetachSubscriptionResponse.getDefaultInstance());
    }

    private CompletableFuture<Empty> delete(RequestContext context, DeleteSubscriptionRequest request) {
        return resources
                .currentSubscription(context, request.getSubscription())
                .thenCompose(subscription -> operations.call(
                        context,
                        QueueGroupServiceGrpc.getDeleteQueueGroupMethod(),
                        DeleteQueueGroupRequest.newBuilder()
                                .setTopic(subscription.topic().name())
                                .setName(subscription.group())
                                .build()))
                .thenApply(response -> Empty.getDefaultInstance());
    }
}
