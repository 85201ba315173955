package io.holdfast.protocols.nats.jetstream;

import com.google.protobuf.FieldMask;
import com.google.protobuf.util.FieldMaskUtil;
import io.holdfast.node.gateway.GatewayReader;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.DeleteQueueGroupResponse;
import io.holdfast.v1.DescribeStreamConsumerRequest;
import io.holdfast.v1.DescribeStreamConsumerResponse;
import io.holdfast.v1.DescribeStreamRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamServiceGrpc;
import io.holdfast.v1.UpdateQueueGroupRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Answers the requests about consumers, for one client. On its event loop. */
final class ConsumerRequests {
    private static final FieldMask CHANGEABLE =
            FieldMaskUtil.fromString("stream_consumer,subjects,lease,unlimited_failures,failures_max,in_flight_max");

    private final JetStream jetStream;
    private final ConsumerFeeds feeds;
    private final Executor loop;

    ConsumerRequests(JetStream jetStream, ConsumerFeeds feeds, Executor loop) {
        this.jetStream = jetStream;
        this.feeds = feeds;
        this.loop = loop;
    }

    /** @param named by the subject; the consumer's name and the filter can be empty */
    CompletableFuture<ObjectNode> create(RequestContext context, ConsumerName named, String filter, JsonNode request) {
        JsonNode config = request.path("config");
        ApiError.badIf(
                !named.stream().equals(ApiJson.text(request, "stream_name")),
                10056,
                "stream name in subject does not match request");
        ApiError.badIf(!config.isObject(), 10078, "consumer config required");
        ApiJson.refuseIfSet(config, "pause_until", "priority_groups", "priority_policy", "direct");
        ApiError.badIf(
                !filter.isEmpty() && !ApiJson.texts(config, "filter_subjects").isEmpty(),
                10137,
                "consumer with multiple subject filters cannot use subject based API");
        ApiError.badIf(
                !filter.isEmpty() && !filter.equals(ApiJson.text(config, "filter_subject")),
                10131,
                "Consumer create request did not match filtered subject from create subject");
        ConsumerName name = new ConsumerName(named.stream(), chooseName(named.consumer(), config));
        String action = ApiJson.choice(request, "action", "", "create", "update");
        CompletableFuture<ObjectNode> info = jetStream
                .currentStream(context, name.stream())
                .thenComposeAsync(
                        stream -> {
                            ConsumerDeclaration consumer = ConsumerDeclaration.complete(
                                    config, name.consumer(), stream.json().path("consumer_limits"));
                            ConsumerChecks.check(consumer, stream);
                            Declaring declaring = new Declaring(context, name, stream, consumer);
                            return declaring
                                    .run(action)
                                    .exceptionallyCompose(failure -> ApiError.is(
                                                    failure,
                                                    ErrorReason.ERROR_REASON_GROUP_EXISTS) // another client was faster
                                            ? jetStream
                                                    .catalog
                                                    .refreshed()
                                                    .thenComposeAsync(ok -> declaring.run(action), loop)
                                            : CompletableFuture.failedFuture(failure));
                        },
                        loop)
                .thenComposeAsync(ok -> describe(context, name), loop);
        return feeds.whileDeclaring(name, info);
    }

    private static String chooseName(String inSubject, JsonNode config) {
        String durable = ApiJson.text(config, "durable_name");
        String name = ApiJson.text(config, "name");
        ApiError.badIf(
                inSubject.isEmpty() && !durable.isEmpty(),
                10020,
                "consumer expected to be ephemeral but a durable name was set in request");
        ApiError.badIf(
                !durable.isEmpty() && !durable.equals(inSubject),
                10017,
                "consumer name in subject does not match durable name in request");
        ApiError.badIf(
                !durable.isEmpty() && !name.isEmpty() && !name.equals(durable),
                10132,
                "Consumer Durable and Name have to be equal if both are provided");
        return !inSubject.isEmpty()
                ? inSubject
                : !name.isEmpty()
                        ? name
                        : Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), Character.MAX_RADIX);
    }

    /** Creates or changes one consumer. */
    private final class Declaring {
        private final RequestContext context;
        private final ConsumerName name;
        private final StreamDeclaration stream;
        private final ConsumerDeclaration consumer;

        Declaring(RequestContext context, ConsumerName name, StreamDeclaration stream, ConsumerDeclaration consumer) {
            this.context = context;
            this.name = name;
            this.stream = stream;
            this.consumer = consumer;
        }

        CompletableFuture<Void> run(String action) {
            GatewayReader reader = jetStream.findReader(context, name);
            QueueGroup group = reader == null ? jetStream.findConsumer(context, name) : reader.group();
            if (stream.isWorkQueue()) {
                ConsumerChecks.checkWorkQueue(
                        consumer,
                        jetStream.catalog.groups(context, name.topic()).stream()
                                .filter(one -> !one.getName().equals(name.group()))
                                .toList());
            }
            if (group != null) {
                checkChange(jetStream.declaration(group), action);
                return jetStream.declaration(group).equals(consumer)
                        ? CompletableFuture.completedFuture(null)
                        : reader == null ? update(group) : update(reader, group);
            }
            ApiError.badIf(action.equals("update"), 10149, "consumer does not exist");
            long limit = stream.limit("max_consumers");
            ApiError.badIf(
                    limit > 0 && jetStream.consumers(context, name.topic()).size() >= limit,
                    10026,
                    "maximum consumers limit reached");
            return start().thenComposeAsync(this::create, loop)
                    .thenRun(() -> jetStream.advisories.consumer(name, Advisories.Change.CREATED));
        }

        private void checkChange(ConsumerDeclaration before, String action) {
            ApiError.badIf(
                    action.equals("create") && !(before.equals(consumer) && consumer.isDurable()),
                    10148,
                    "consumer already exists");
            ConsumerChecks.checkChange(before, consumer);
            ApiError.badIf(
                    !before.text("deliver_subject").equals(consumer.text("deliver_subject")) && isBound(before),
                    10013,
                    "consumer name already in use");
        }

        private CompletableFuture<ConsumerStart> start() {
            return ConsumerStart.find(jetStream, context, name.topic(), consumer);
        }

        private CompletableFuture<Void> create(ConsumerStart start) {

            QueueConfig.Builder config = settings(start.lastPerSubjectUntil());
            if (!consumer.starts("all") || start.offset() > 0) {
                config.setStart(Start.newBuilder().setOffset(start.offset()));
            }
            if (consumer.isReaderOf(stream)) {
                return jetStream
                        .readers
                        .create(context, name.topic(), name.group(), config.build())
                        .thenRun(() -> {});
            }
            return jetStream
                    .call(
                            context,
                            QueueGroupServiceGrpc.getCreateQueueGroupMethod(),
                            CreateQueueGroupRequest.newBuilder()
                                    .setTopic(name.topic())
                                    .setName(name.group())
                                    .setConfig(config)
                                    .build())
                    .thenRun(() -> {});
        }

        /** A reader that becomes durable needs a group, which continues at its position. */
        private CompletableFuture<Void> update(GatewayReader reader, QueueGroup before) {
            long lastPerSubjectUntil = before.getConfig().getStreamConsumer().getLastPerSubjectUntil();
            return consumer.isReaderOf(stream)
                    ? reader.update(settings(lastPerSubjectUntil).build()).thenRun(() -> {})
                    : reader.describe(context)
                            .thenCompose(now -> create(new ConsumerStart(now.getDeliveredUntil(), lastPerSubjectUntil)))
                            .thenCompose(ok -> reader.delete())
                            .thenRun(() -> {});
        }

        private QueueConfig.Builder settings(long lastPerSubjectUntil) {
            QueueConfig.Builder config = consumer.toGroup(stream);
            config.getStreamConsumerBuilder().setLastPerSubjectUntil(lastPerSubjectUntil);
            return config;
        }

        /** On a work queue, other subjects need a new group, which then gets their backlog. */
        private CompletableFuture<Void> update(QueueGroup group) {
            if (stream.isWorkQueue() && !jetStream.declaration(group).filters().equals(consumer.filters())) {
                CreateQueueGroupRequest plan = CreateQueueGroupRequest.newBuilder()
                        .setTopic(name.topic())
                        .setName(name.group())
                        .setConfig(settings(0))
                        .setPlanOnly(true)
                        .build();
                return jetStream
                        .call(context, QueueGroupServiceGrpc.getCreateQueueGroupMethod(), plan)
                        .handle((ok, failure) -> failure)
                        .thenCompose(failure ->
                                failure == null || ApiError.is(failure, ErrorReason.ERROR_REASON_GROUP_EXISTS)
                                        ? deleteGroup(context, name, stream)
                                        : CompletableFuture.failedFuture(failure))
                        .thenComposeAsync(ok -> create(new ConsumerStart(0, 0)), loop);
            }
            return jetStream
                    .call(
                            context,
                            QueueGroupServiceGrpc.getUpdateQueueGroupMethod(),
                            UpdateQueueGroupRequest.newBuilder()
                                    .setTopic(name.topic())
                                    .setName(name.group())
                                    .setConfig(settings(group.getConfig()
                                            .getStreamConsumer()
                                            .getLastPerSubjectUntil()))
                                    .setUpdateMask(CHANGEABLE)
                                    .build())
                    .thenRun(() -> {});
        }
    }

    private boolean isBound(ConsumerDeclaration consumer) {
        return consumer.isPush() && jetStream.gateway.subjects().hasExactSubscriber(consumer.deliverSubject());
    }

    CompletableFuture<ObjectNode> info(RequestContext context, ConsumerName name) {
        return jetStream.stream(context, name.stream()).thenComposeAsync(stream -> describe(context, name), loop);
    }

    private CompletableFuture<ObjectNode> describe(RequestContext context, ConsumerName name) {
        GatewayReader reader = jetStream.findReader(context, name);
        CompletableFuture<DescribeStreamConsumerResponse> described = reader != null
                ? reader.describe(context)
                : jetStream.call(
                        context,
                        StreamServiceGrpc.getDescribeStreamConsumerMethod(),
                        DescribeStreamConsumerRequest.newBuilder()
                                .setTopic(name.topic())
                                .setName(name.group())
                                .build());
        return described.thenApplyAsync(counts -> info(name, ConsumerDeclaration.of(counts.getGroup()), counts), loop);
    }

    private ObjectNode info(ConsumerName name, ConsumerDeclaration consumer, DescribeStreamConsumerResponse counts) {
        ObjectNode info = ApiJson.object()
                .put("stream_name", name.stream())
                .put("name", name.consumer())
                .put("created", ApiJson.time(counts.getGroup().getCreated()))
                .put("ts", ApiJson.now())
                .put("num_ack_pending", consumer.hasAcks() ? counts.getUnsettled() : 0)
                .put("num_redelivered", counts.getRedelivered())
                .put("num_pending", counts.getPending())
                .put("num_waiting", consumer.isPush() ? 0 : Math.max(counts.getWaiting(), feeds.waitingPulls(name)));
        info.set("config", consumer.json());
        info.putObject("delivered")
                .put("consumer_seq", counts.getDeliveries())
                .put("stream_seq", counts.getDeliveredUntil());
        info.putObject("ack_floor")
                .put("consumer_seq", counts.getSettledDeliveries())
                .put("stream_seq", counts.getSettledDeliveries() == 0 ? 0 : counts.getSettledUntil());
        return isBound(consumer) ? info.put("push_bound", true) : info;
    }

    CompletableFuture<ObjectNode> list(
            RequestContext context, String streamName, JsonNode request, boolean withDetails) {
        return jetStream
                .currentStream(context, streamName)
                .thenComposeAsync(
                        stream -> {
                            List<String> names = jetStream.consumers(context, stream.topic()).stream()
                                    .map(jetStream::declaration)
                                    .map(ConsumerDeclaration::name)
                                    .sorted()
                                    .toList();
                            return withDetails
                                    ? ApiJson.page(
                                            request,
                                            "consumers",
                                            names,
                                            StreamRequests.DETAILS_PER_PAGE,
                                            one -> describe(context, new ConsumerName(streamName, one)))
                                    : ApiJson.page(
                                            request,
                                            "consumers",
                                            names,
                                            StreamRequests.NAMES_PER_PAGE,
                                            one -> CompletableFuture.completedFuture(StringNode.valueOf(one)));
                        },
                        loop);
    }

    CompletableFuture<ObjectNode> delete(RequestContext context, ConsumerName name) {
        GatewayReader reader = jetStream.findReader(context, name);
        CompletableFuture<?> deleted = reader != null
                ? reader.delete()
                : jetStream
                        .currentStream(context, name.stream())
                        .thenCompose(stream -> jetStream.findConsumer(context, name) == null
                                ? CompletableFuture.failedFuture(ApiError.consumerNotFound())
                                : deleteGroup(context, name, stream));
        return deleted.thenApplyAsync(
                ok -> {
                    feeds.declared(name);
                    jetStream.advisories.consumer(name, Advisories.Change.DELETED);
                    return ApiJson.object().put("success", true);
                },
                loop);
    }

    /** A description removes the acknowledged messages of a work queue first. Otherwise the next consumer could get them again. */
    private CompletableFuture<DeleteQueueGroupResponse> deleteGroup(
            RequestContext context, ConsumerName name, StreamDeclaration stream) {
        CompletableFuture<?> swept = stream.isWorkQueue()
                ? jetStream.call(
                        context,
                        StreamServiceGrpc.getDescribeStreamMethod(),
                        DescribeStreamRequest.newBuilder()
                                .setTopic(name.topic())
                                .build())
                : CompletableFuture.completedFuture(null);
        return swept.thenCompose(ok -> jetStream.call(
                context,
                QueueGroupServiceGrpc.getDeleteQueueGroupMethod(),
                DeleteQueueGroupRequest.newBuilder()
                        .setTopic(name.topic())
                        .setName(name.group())
                        .build()));
    }
}
