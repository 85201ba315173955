package io.holdfast.consensus.metadata;

import io.holdfast.consensus.topology.BindingKey;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.CreateQueueCommand;
import io.holdfast.internal.v1.DeleteExchangeCommand;
import io.holdfast.internal.v1.DeleteGroupCommand;
import io.holdfast.internal.v1.DeleteQueuesCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TopologyCommand;
import io.holdfast.record.DeadLetterTopics;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.LoggedPlace;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The metadata commands about namespaces. They only keep the rows consistent; the node that sends them applies the rules for clients. */
final class TopologyCommands {
    private final MetadataImage image;
    private final Namespaces all;
    private final Namespace namespace;
    private final CommandContext context;

    private TopologyCommands(MetadataImage image, Namespace namespace, CommandContext context) {
        this.image = image;
        this.all = image.namespaces();
        this.namespace = namespace;
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        if (!command.hasTopology()) {
            return null;
        }
        String name = command.getTopology().getNamespace();
        Namespace namespace = image.namespaces().get(name);
        if (namespace != null) {
            return new TopologyCommands(image, namespace, context).apply(command.getTopology());
        }
        if (!command.getTopology().hasCreateNamespace()) {
            context.refuse(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
            return image;
        }
        return image.with(context.index(), image.namespaces().with(Namespace.create(name, context.index())));
    }

    private MetadataImage apply(TopologyCommand command) {
        return switch (command.getChangeCase()) {
            case CREATE_NAMESPACE, CHANGE_NOT_SET -> image;
            case DELETE_NAMESPACE -> deleteNamespace();
            case CREATE_EXCHANGE -> create(command.getCreateExchange());
            case DELETE_EXCHANGE -> delete(command.getDeleteExchange());
            case CREATE_QUEUE -> create(command.getCreateQueue());
            case DELETE_QUEUES -> delete(command.getDeleteQueues());
            case BIND -> bind(command.getBind());
            case UNBIND -> with(namespace.change().remove(command.getUnbind()));
        };
    }

    private MetadataImage outdated() {
        context.refuse(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
        return image;
    }

    private MetadataImage with(Namespace.Draft changed) {
        return image.with(context.index(), all.with(changed.build()));
    }

    private MetadataImage deleteNamespace() {
        return namespace.queues().values().stream().anyMatch(DeclaredQueue::hasLogged)
                ? outdated()
                : image.with(context.index(), all.without(namespace.name()));
    }

    private MetadataImage create(Exchange exchange) {
        return namespace.exchange(exchange.getName()) == null
                ? with(namespace.change().add(exchange))
                : outdated();
    }

    private MetadataImage delete(DeleteExchangeCommand command) {
        return command.getIfUnused()
                        && !namespace.bindingsFrom(command.getName()).isEmpty()
                ? outdated()
                : with(namespace.change().removeExchange(command.getName()));
    }

    private MetadataImage bind(Binding binding) {
        boolean hasDestination = binding.hasQueue()
                ? namespace.queue(binding.getQueue()) != null
                : namespace.exchange(binding.getExchange()) != null;
        if (!hasDestination || namespace.exchange(binding.getSource()) == null) {
            return outdated();
        }
        return namespace.bindings().get(BindingKey.of(binding)) == null
                ? with(namespace.change().add(binding))
                : image;
    }

    private MetadataImage create(CreateQueueCommand command) {
        DeclaredQueue.Builder queue = command.getQueue().toBuilder().setQueueId(context.index());
        if (namespace.queue(queue.getDeclaration().getName()) != null) {
            return outdated();
        }
        MetadataImage placed = image;
        if (queue.hasLogged()) {
            LoggedPlace.Builder place = queue.getLoggedBuilder();
            if (!isAsPlanned(place.build())) {
                return outdated();
            }
            placed = withTopicAndGroup(command);
            GroupRow group = placed.groups().get(place.getTopic(), place.getGroup());
            if (group == null) { // the reply says why
                context.events().clear();
                return image;
            }
            place.setTopicId(group.getTopicId()).setGroupId(group.getGroupId());
        }
        context.reply().setQueue(queue);
        return placed.with(context.index(), all.with(namespace, queue.build()));
    }

    /** The node has checked the permissions for the topic and group that it saw. */
    private boolean isAsPlanned(LoggedPlace place) {
        TopicRow topic = image.topic(place.getTopic());
        GroupRow group = image.groups().get(place.getTopic(), place.getGroup());
        return place.getTopicId() == (topic == null ? 0 : topic.getTopicId())
                && place.getGroupId() == (group == null ? 0 : group.getGroupId());
    }

    private MetadataImage withTopicAndGroup(CreateQueueCommand command) {
        LoggedPlace place = command.getQueue().getLogged();
        MetadataImage withTopic =
                command.hasTopic() ? new TopicCommands(image, context).create(command.getTopic()) : image;
        return !command.hasGroup()
                ? withTopic
                : new QueueGroupCommands(withTopic, context)
                        .create(CreateGroupCommand.newBuilder()
                                .setTopic(place.getTopic())
                                .setName(place.getGroup())
                                .setConfig(command.getGroup())
                                .build());
    }

    private MetadataImage delete(DeleteQueuesCommand command) {
        List<DeclaredQueue> queues = command.getQueuesList().stream()
                .distinct()
                .map(name -> {
                    DeclaredQueue queue = namespace.queue(name.getName());
                    return queue != null && queue.getQueueId() == name.getQueueId() ? queue : null;
                })
                .filter(Objects::nonNull)
                .toList();
        Namespace.Draft rest = namespace.change();
        queues.stream()
                .filter(DeclaredQueue::hasTemporary)
                .forEach(queue -> rest.removeQueue(queue.getDeclaration().getName()));
        MetadataImage after = queues.isEmpty() ? image : with(rest);
        for (DeclaredQueue queue : queues) {
            after = queue.hasLogged() ? without(after, queue.getLogged(), command.getDrains()) : after;
        }
        return after;
    }

    /**
     * The queue goes with its group. A topic that has got another group meanwhile stays. So do dead letters of an earlier topic, and those that
     * were meant for an exchange.
     */
    private MetadataImage without(MetadataImage before, LoggedPlace place, boolean drains) {
        MetadataImage after = new QueueGroupCommands(before, context)
                .delete(DeleteGroupCommand.newBuilder()
                        .setTopic(place.getTopic())
                        .setName(place.getGroup())
                        .setDrains(drains)
                        .build());
        if (!place.getOwnsTopic() || !after.groups().of(place.getTopic()).isEmpty()) {
            return after;
        }
        after = new TopicCommands(after, context).delete(place.getTopic());
        TopicRow letters = after.topic(DeadLetterTopics.name(place.getTopic(), place.getGroup()));
        return letters != null
                        && letters.getDeadLettersOf() != 0
                        && letters.getTopicId() > place.getTopicId()
                        && (!drains || letters.getDeadLettersOf() >= place.getGroupId())
                        && after.draining().get(place.getGroupId()) == null
                        && after.groups().of(letters.getName()).isEmpty()
                ? new TopicCommands(after, context).delete(letters.getName())
                : after;
    }
}
