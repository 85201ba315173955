package io.holdfast.protocols.pubsub.admin;

import com.google.protobuf.Empty;
import com.google.pubsub.v1.DeleteTopicRequest;
import com.google.pubsub.v1.GetTopicRequest;
import com.google.pubsub.v1.ListTopicSubscriptionsRequest;
import com.google.pubsub.v1.ListTopicSubscriptionsResponse;
import com.google.pubsub.v1.ListTopicsRequest;
import com.google.pubsub.v1.ListTopicsResponse;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.Topic;
import com.google.pubsub.v1.UpdateTopicRequest;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.protocols.pubsub.project.GatewayProjects;
import io.holdfast.protocols.pubsub.project.ProjectTopic;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TopicServiceGrpc;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Creates, shows, changes and deletes the topics of Pub/Sub. Any thread. */
public final class TopicCalls {
    /** The 10 MiB of messages that a publish of Pub/Sub can have, with their encoding. */
    private static final int BATCH_BYTES_MAX = 11 << 20;

    private final GatewayOperations operations;
    private final GatewayProjects projects;
    private final ResourceLookup resources;

    public TopicCalls(GatewayContext gateway, ResourceLookup resources) {
        this.operations = gateway.operations();
        this.projects = resources.projects();
        this.resources = resources;
    }

    public void addTo(ApiService.Builder publisher) {
        publisher
                .unary(PublisherGrpc.getCreateTopicMethod(), this::create)
                .unary(PublisherGrpc.getGetTopicMethod(), this::get)
                .unary(PublisherGrpc.getListTopicsMethod(), this::list)
                .unary(PublisherGrpc.getListTopicSubscriptionsMethod(), this::listSubscriptions)
                .unary(PublisherGrpc.getUpdateTopicMethod(), this::update)
                .unary(PublisherGrpc.getDeleteTopicMethod(), this::delete);
    }

    private CompletableFuture<Topic> create(RequestContext context, Topic topic) {
        ResourceName name = ResourceName.parseNew(ResourceName.Kind.TOPIC, topic.getName());
        CreateTopicRequest.Builder create = CreateTopicRequest.newBuilder();
        create.getConfigBuilder().setMaxMessageBytes(BATCH_BYTES_MAX);
        create.getEntryBuilder().setProject(name.project()).setId(name.id());
        TopicFields.read(topic, TopicFields.MUTABLE, create.getConfigBuilder(), create.getEntryBuilder());
        return resources
                .current()
                .thenCompose(ok -> CommonFields.creating(
                        name,
                        ErrorReason.ERROR_REASON_TOPIC_EXISTS,
                        operations.call(
                                context,
                                TopicServiceGrpc.getCreateTopicMethod(),
                                create.setName(projects.newTopicName(name.project(), name.id()))
                                        .build())))
                .thenApply(response -> shown(response.getTopic()));
    }

    private static Topic shown(io.holdfast.v1.Topic topic) {
        return TopicFields.write(new ProjectTopic(
                topic.getName(), topic.getTopicId(), topic.getVersion(), topic.getConfig(), topic.getEntry()));
    }

    private CompletableFuture<Topic> get(RequestContext context, GetTopicRequest request) {
        return operations
                .admit(context)
                .thenCompose(ok -> resources.topic(context, request.getTopic()))
                .thenApply(TopicFields::write);
    }

    private CompletableFuture<ListTopicsResponse> list(RequestContext context, ListTopicsRequest request) {
        String project = ResourceName.parseProject(request.getProject());
        return operations.admit(context).thenCompose(ok -> resources.current()).thenApply(ok -> {
            Page<Topic> page = CommonFields.page(
                    projects.topics(context, project).map(TopicFields::write),
                    Topic::getName,
                    request.getPageSize(),
                    request.getPageToken());
            return ListTopicsResponse.newBuilder()
                    .addAllTopics(page.items())
                    .setNextPageToken(page.nextToken())
                    .build();
        });
    }

    private CompletableFuture<ListTopicSubscriptionsResponse> listSubscriptions(
            RequestContext context, ListTopicSubscriptionsRequest request) {
        return operations
                .admit(context)
                .thenCompose(ok -> resources.currentTopic(context, request.getTopic()))
                .thenApply(topic -> {
                    Page<String> page = CommonFields.pageOfNames(
                            projects.subscriptions(context, topic)
                                    .filter(one -> !one.entry().getDetached())
                                    .map(one -> ResourceName.of(one.entry())),
                            request.getPageSize(),
                            request.getPageToken());
                    return ListTopicSubscriptionsResponse.newBuilder()
                            .addAllSubscriptions(page.items())
                            .setNextPageToken(page.nextToken())
                            .build();
                });
    }

    private CompletableFuture<Topic> update(RequestContext context, UpdateTopicRequest request) {
        Set<String> fields = CommonFields.maskedFields(request.getUpdateMask(), Topic.class, TopicFields.MUTABLE);
        return CommonFields.untilUnchanged(() -> resources
                        .currentTopic(context, request.getTopic().getName())
                        .thenCompose(before -> operations.call(
                                context, TopicServiceGrpc.getUpdateTopicMethod(), change(before, request, fields))))
                .thenApply(response -> shown(response.getTopic()));
    }

    private static io.holdfast.v1.UpdateTopicRequest change(
            ProjectTopic before, UpdateTopicRequest request, Set<String> fields) {
        Topic.Builder wanted = TopicFields.write(before).toBuilder();
        UpdateMask.apply(request.getUpdateMask(), request.getTopic(), wanted);
        io.holdfast.v1.UpdateTopicRequest.Builder change = io.holdfast.v1.UpdateTopicRequest.newBuilder()
                .setName(before.name())
                .setExpectedVersion(before.version())
                .setConfig(before.config())
                .setEntry(before.entry());
        TopicFields.read(wanted.build(), fields, change.getConfigBuilder(), change.getEntryBuilder());
        return change.setUpdateMask(CommonFields.difference(before.config(), change.getConfig()))
                .build();
    }

    private CompletableFuture<Empty> delete(RequestContext context, DeleteTopicRequest request) {
        return resources
                .currentTopic(context, request.getTopic())
                .thenCompose(topic -> operations.call(
                        context,
                        TopicServiceGrpc.getDeleteTopicMethod(),
                        io.holdfast.v1.DeleteTopicRequest.newBuilder()
                                .setName(topic.name())
                                .setTopicId(topic.topicId())
                                .setKeepForGroups(true)
                                .build()))
                .thenApply(response -> Empty.getDefaultInstance());
    }
}
