package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.POLL;
import static io.holdfast.chaos.workload.MatrixWorkload.TIMEOUT;
import static io.holdfast.chaos.workload.MatrixWorkload.TOPIC;
import static io.holdfast.chaos.workload.MatrixWorkload.topicOf;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.AcknowledgeRequest;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.PullRequest;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.SubscriberGrpc;
import com.google.pubsub.v1.Subscription;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.chaos.workload.MatrixPublisher.Traffic;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.Settlement;
import java.io.IOException;

/** The publishers and destinations of the matrix that use Holdfast's API or Pub/Sub's. */
final class GrpcMatrixClients {
    private static final String TOPICS = "projects/holdfast/topics/";
    private static final String SUBSCRIPTION = "projects/holdfast/subscriptions/matrix-pubsub";
    private static final int RECORDS_MAX = 200;
    private static final PollRequest POLL_GROUP = PollRequest.newBuilder()
            .setTopic(TOPIC)
            .setGroup("workers")
            .setMember("worker")
            .setRecordsMax(RECORDS_MAX)
            .setCreateWith(QueueConfig.newBuilder()
                    .setLease(Durations.fromSeconds(TIMEOUT.toSeconds()))
                    .setRetryDelayMax(Durations.fromSeconds(1))
                    .setFailuresMax(1000))
            .build();

    private final HoldfastClient client;
    private final NodeConnections nodes;

    GrpcMatrixClients(HoldfastClient client, NodeConnections nodes) {
        this.client = client;
        this.nodes = nodes;
    }

    /** The producer finds the leaders itself. */
    void produce(int node, Traffic traffic) throws Exception {
        try (Producer producer = client.newProducer(
                ProducerSettings.builder().deliveryTimeout(TIMEOUT).build())) {
            traffic.sendWith((subject, value) -> producer.send(
                            ProducerRecord.of(topicOf(subject), null, value.getBytes(US_ASCII))
                                    .withSubject(subject))
                    .join());
        }
    }

    void publishToSubjects(int node, Traffic traffic) throws Exception {
        traffic.sendWith((subject, value) -> {
            MessageResult result = SubjectWorkload.publish(nodes.to(node), subject, value, TIMEOUT);
            if (result.hasError()) {
                throw new IOException(result.getError().toString());
            }
        });
    }

    /** Pub/Sub cannot set a subject. Its records have the topic's name as theirs, which the filters of all consumers match. */
    void publishByPubSub(int node, Traffic traffic) throws Exception {
        traffic.sendWith((subject, value) -> PublisherGrpc.newBlockingStub(nodes.to(node))
                .withDeadlineAfter(TIMEOUT)
                .publish(PublishRequest.newBuilder()
                        .setTopic(TOPICS + topicOf(subject))
                        .addMessages(PubsubMessage.newBuilder().setData(ByteString.copyFromUtf8(value)))
                        .build()));
    }

    MatrixDestination queueGroup() {
        return new MatrixDestination() {
            @Override
            public void create(int node) {
                queues(node).poll(POLL_GROUP);
            }

            @Override
            public void receive(int node, Inbox inbox) {
                while (inbox.wantsMore()) {
                    SettleRequest.Builder settle =
                            SettleRequest.newBuilder().setTopic(TOPIC).setGroup(POLL_GROUP.getGroup());
                    for (Delivery delivery : queues(node).poll(POLL_GROUP).getDeliveriesList()) {
                        inbox.add(Workload.number(
                                delivery.getRecord().getRecord().getValue().toByteArray()));
                        settle.addSettlements(Settlement.newBuilder()
                                .setLeaseToken(delivery.getLeaseToken())
                                .setOutcome(Outcome.OUTCOME_ACCEPT));
                    }
                    if (settle.getSettlementsCount() > 0) {
                        queues(node).settle(settle.build());
                    }
                    Workload.pause(POLL.toMillis());
                }
            }
        };
    }

    private QueueServiceGrpc.QueueServiceBlockingStub queues(int node) {
        return QueueServiceGrpc.newBlockingStub(nodes.to(node)).withDeadlineAfter(TIMEOUT);
    }

    MatrixDestination subscription() {
        return new MatrixDestination() {
            @Override
            public void create(int node) {
                try {
                    subscriber(node)
                            .createSubscription(Subscription.newBuilder()
                                    .setName(SUBSCRIPTION)
                                    .setTopic(TOPICS + TOPIC)
                                    .build());
                } catch (StatusRuntimeException e) {
                    if (e.getStatus().getCode() != Status.Code.ALREADY_EXISTS) {
                        throw e;
                    }
                }
            }

            @Override
            public void receive(int node, Inbox inbox) {
                PullRequest pull = PullRequest.newBuilder()
                        .setSubscription(SUBSCRIPTION)
                        .setMaxMessages(RECORDS_MAX)
                        .build();
                while (inbox.wantsMore()) {
                    AcknowledgeRequest.Builder acks =
                            AcknowledgeRequest.newBuilder().setSubscription(SUBSCRIPTION);
                    for (ReceivedMessage message : subscriber(node).pull(pull).getReceivedMessagesList()) {
                        inbox.add(Workload.number(message.getMessage().getData().toByteArray()));
                        acks.addAckIds(message.getAckId());
                    }
                    if (acks.getAckIdsCount() > 0) {
                        subscriber(node).acknowledge(acks.build());
                    }
                    Workload.pause(POLL.toMillis());
                }
            }
        };
    }

    private SubscriberGrpc.SubscriberBlockingStub subscriber(int node) {
        return SubscriberGrpc.newBlockingStub(nodes.to(node)).withDeadlineAfter(TIMEOUT);
    }
}
