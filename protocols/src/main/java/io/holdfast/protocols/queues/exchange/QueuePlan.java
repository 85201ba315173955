package io.holdfast.protocols.queues.exchange;

import static io.holdfast.v1.Action.ACTION_CONSUME;
import static io.holdfast.v1.Action.ACTION_CREATE;
import static io.holdfast.v1.Action.ACTION_DELETE;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateQueueCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.message.QuorumQueues;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.QueueOwners;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.DeclareQueueRequest;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LoggedPlace;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.SettledRetention;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Plans the changes of the metadata that declare one AMQP or STOMP queue. See {@link TopologyChanges}. Immutable. */
final class QueuePlan implements Function<MetadataImage, TopologyStep<DeclaredQueue>> {
    static final String CALL = "DeclareQueue";

    private final NodeContext node;
    private final QueueHosts hosts;
    private final RequestContext context;
    private final DeclareQueueRequest request;
    private final QueueDeclaration declaration;
    private final QueueSettings settings;
    private final long connection;

    /** @param request with a checked declaration that has its name */
    QueuePlan(
            NodeContext node, QueueHosts hosts, RequestContext context, DeclareQueueRequest request, long connection) {
        this.node = node;
        this.hosts = hosts;
        this.context = context;
        this.request = request;
        this.declaration = request.getDeclaration();
        this.settings = QueueSettings.of(declaration);
        this.connection = connection;
    }

    @Override
    public TopologyStep<DeclaredQueue> apply(MetadataImage image) {
        DeclaredQueue existing =
                TopologyLookups.namespace(image, declaration.getNamespace()).queue(declaration.getName());
        if (existing != null) { // the caller was not asked for this if a group has the same name
            node.access().checkQuietly(context, CALL, List.of(ExchangeAccess.queue(ACTION_CREATE, existing)));
        }
        if (existing != null && hosts.hasEnded(existing)) {
            return new TopologyStep.First<>(
                    QueueRemoval.command(List.of(existing)).build());
        }
        if (existing != null) {
            checkEquivalent(image, hosts.usable(existing, connection));
            return new TopologyStep.Done<>(existing);
        }
        DeclaredQueue group = TopologyLookups.group(image, declaration.getNamespace(), declaration.getName());
        if (group != null) {
            node.access().checkQuietly(context, CALL, ExchangeAccess.toConsume(group));
            DeclarationRules.checkStandsForGroup(declaration);
            return new TopologyStep.Done<>(group);
        }
        TopologyLimits.checkRoom(image, node.memory().state());
        CreateQueueCommand command = DeclarationRules.isTemporary(declaration) ? temporary() : logged(image);
        return request.getPlanOnly()
                ? new TopologyStep.Done<>(command.getQueue())
                : new TopologyStep.Last<>(
                        TopologyChanges.in(declaration.getNamespace())
                                .setCreateQueue(command)
                                .build(),
                        reply -> reply.getQueue());
    }

    private void checkEquivalent(MetadataImage image, DeclaredQueue existing) {
        GroupRow group = image.groups().get(existing.getLogged().getGroupId());
        if (group != null && QuorumQueues.holdFor(group.getConfig())) {
            DeclarationRules.checkEquivalent(
                    QuorumQueues.effective(existing.getDeclaration()), QuorumQueues.effective(declaration));
        } else {
            DeclarationRules.checkEquivalent(existing.getDeclaration(), declaration);
        }
    }

    private List<Need> needs() {
        String namespace = declaration.getNamespace();
        List<Need> needs = new ArrayList<>();
        needs.add(ExchangeAccess.queue(ACTION_CREATE, namespace, declaration.getName()));
        String deadLetters = settings.deadLetterExchange();
        if (deadLetters != null) {
            needs.add(ExchangeAccess.queue(ACTION_CONSUME, namespace, declaration.getName()));
            needs.addAll(ExchangeAccess.toForward(namespace, deadLetters, settings.deadLetterRoutingKey()));
        }
        return needs;
    }

    /** Temporary queues come and go like subscriptions, and would flood the audit log. */
    private CreateQueueCommand temporary() {
        node.access().checkQuietly(context, CALL, needs());
        hosts.noteDeclarer(declaration, context.principal().name());
        return CreateQueueCommand.newBuilder()
                .setQueue(DeclaredQueue.newBuilder()
                        .setDeclaration(declaration)
                        .setTemporary(hosts.here(declaration.getExclusive() ? connection : 0)))
                .build();
    }

    private CreateQueueCommand logged(MetadataImage image) {
        TopologyLimits.checkRoomForLogged(image);
        String name = DeclaredNames.topic(declaration.getNamespace(), declaration.getName());
        QueueConfigs configs = configs(image.groups().get(name, DeclaredNames.GROUP));
        TopicRow topic = image.topic(name);
        LoggedPlace.Builder place = LoggedPlace.newBuilder()
                .setTopic(name)
                .setGroup(DeclaredNames.GROUP)
                .setOwnsTopic(topic == null || request.getOwnTopic());
        CreateQueueCommand.Builder command = CreateQueueCommand.newBuilder().setGroup(configs.group());
        if (topic == null) {
            command.setTopic(newTopic(image, name).toBuilder()
                    .setConfig(configs.topic().toBuilder().clearPartitions()));
            node.access().check(context, CALL, needs());
        } else {
            GroupRow group = image.groups().get(name, DeclaredNames.GROUP);
            node.access().check(context, CALL, needsToAttach(name, configs, group != null));
            checkAttachable(topic, image.groups().of(name), configs);
            place.setTopicId(topic.getTopicId());
            if (group != null) {
                place.setGroupId(group.getGroupId());
                command.clearGroup();
            }
        }
        return command.setQueue(
                        DeclaredQueue.newBuilder().setDeclaration(declaration).setLogged(place))
                .build();
    }

    /** @param group null for a new one. One that exists, as in a restore, keeps its rules */
    private QueueConfigs configs(@Nullable GroupRow group) {
        boolean hasQuorumRules = settings.isQuorum() && (group == null || QuorumQueues.holdFor(group.getConfig()));
        if (!hasQuorumRules) {
            return QueueConfigs.of(declaration.getNamespace(), declaration.getName(), settings);
        }
        if (declaration.getName().startsWith(QueueOwners.RANDOM_PREFIX)) {
            throw Refusal.invalid("give the queue a name: the node chooses none for a quorum queue");
        }
        QuorumQueues.check(declaration);
        return QueueConfigs.ofQuorum(declaration);
    }

    private CreateTopicCommand newTopic(MetadataImage image, String name) {
        return TopicPlan.plan(image, node.metadata().voters(), node.state(), name, 1, 0, 1);
    }

    /** Those with which the API creates a group of a topic, and deletes what the queue takes with it when it ends. */
    private List<Need> needsToAttach(String topic, QueueConfigs configs, boolean hasGroup) {
        List<Need> needs = needs();
        needs.add(Need.topic(ACTION_CONSUME, topic));
        needs.add(Need.group(ACTION_CREATE, DeclaredNames.GROUP));
        needs.addAll(ExchangeAccess.toConfigure(topic, DeclaredNames.GROUP, configs.group()));
        if (QueueOwners.isGenerated(declaration)) { // the topic, and its other groups, can be those of another user
            needs.add(ExchangeAccess.allQueues(ACTION_CONSUME, declaration.getNamespace()));
        }
        if (hasGroup) {
            needs.add(Need.group(ACTION_DELETE, DeclaredNames.GROUP));
        }
        if (request.getOwnTopic()) {
            needs.add(Need.topic(ACTION_DELETE, topic));
        }
        return needs.stream().distinct().toList();
    }

    private void checkAttachable(TopicRow topic, Collection<GroupRow> groups, QueueConfigs configs) {
        for (GroupRow group : groups) {
            boolean isInTheWay = group.getName().equals(DeclaredNames.GROUP)
                    ? !request.getAdopt() && !group.getConfig().equals(configs.group())
                    : topic.getConfig().getSettled() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE;
            if (isInTheWay) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_DECLARATION_MISMATCH,
                        "consume from '" + topic.getName() + "::" + group.getName()
                                + "', or choose another name: topic '"
                                + topic.getName() + "' has that group, "
                                + (group.getName().equals(DeclaredNames.GROUP)
                                        ? "with other settings than the declaration"
                                        : "and a work queue has only one"),
                        Map.of("setting", "group", "queue", declaration.getName()));
            }
        }
    }
}
