package io.holdfast.node.request;

import static io.holdfast.v1.Action.ACTION_CONSUME;
import static io.holdfast.v1.Action.ACTION_PUBLISH;

import io.holdfast.consensus.metadata.Namespaces;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.record.DeclaredNames;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.RoutingKeySubjects;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.Action;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeadLetterExchange;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueueOverflow;
import io.holdfast.v1.ResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The permissions that a client needs for exchanges and declared queues; {@link AccessControl} decides. A queue has the permissions of its
 * topic, even a temporary one, which has only the name, and those of {@link QueuePermissions}. Messages travel along bindings without
 * further checks. So whoever opens a way for them must be permitted to read where it begins, and to write where it ends.
 */
public final class ExchangeAccess {
    /** In the namespace "/", the routing keys of this exchange are subjects. */
    public static final String SUBJECTS = Namespace.SUBJECTS;

    private ExchangeAccess() {}

    public static Need exchange(Action action, String namespace, String name) {
        return new Need(action, ResourceType.RESOURCE_TYPE_EXCHANGE, DeclaredNames.exchange(namespace, name));
    }

    public static Need queue(Action action, String namespace, String name) {
        return Need.queue(
                action, DeclaredNames.topic(namespace, name), new DeclaredNames.QueueAddress(namespace, name));
    }

    /** Also right for {@code topic::group}. */
    public static Need queue(Action action, DeclaredQueue queue) {
        QueueDeclaration declaration = queue.getDeclaration();
        if (queue.getLogged().getOwnsTopic()) { // by name, because the queue may have been deleted meanwhile
            return Need.queue(action, queue.getLogged().getTopic(), QueuePermissions.address(declaration));
        }
        return queue.hasLogged()
                ? Need.topic(action, queue.getLogged().getTopic())
                : new Need(
                        action,
                        ResourceType.RESOURCE_TYPE_TOPIC,
                        DeclaredNames.topic(declaration.getNamespace(), declaration.getName()),
                        declaration,
                        null,
                        null);
    }

    /** To see a queue in a list that has only its name. */
    public static Need toSeeQueue(Namespaces all, String namespace, String name) {
        DeclaredQueue queue = all.queue(new DeclaredNames.QueueAddress(namespace, name));
        return queue == null ? queue(Action.ACTION_DESCRIBE, namespace, name) : queue(Action.ACTION_DESCRIBE, queue);
    }

    /** Of the permissions on queues, only one on all of them matches the empty name. */
    public static Need allQueues(Action action, String namespace) {
        return Need.queue(action, DeclaredNames.topics(namespace, "*"), new DeclaredNames.QueueAddress(namespace, ""));
    }

    public static boolean isOfSubjects(String namespace, String exchange) {
        return namespace.equals(DeclaredNames.ROOT) && exchange.equals(SUBJECTS);
    }

    /** A message to {@code amq.topic} also needs {@link #toUseKey} for each of its keys. */
    public static Need toPublish(String namespace, String exchange, String routingKey) {
        return exchange.isEmpty()
                ? queue(ACTION_PUBLISH, namespace, routingKey)
                : exchange(ACTION_PUBLISH, namespace, exchange);
    }

    /** To route a message through {@code amq.topic} by this key. */
    public static Need toUseKey(String key) {
        return Need.subject(
                ACTION_PUBLISH,
                covering(Arrays.stream(key.split("\\.", -1))
                        .map(RoutingKeySubjects::token)
                        .toList()));
    }

    /** To take or purge the messages of a queue. */
    public static List<Need> toConsume(DeclaredQueue queue) {
        Need topic = queue(ACTION_CONSUME, queue);
        return queue.hasLogged()
                ? List.of(topic, Need.group(ACTION_CONSUME, queue.getLogged().getGroup(), topic))
                : List.of(topic);
    }

    /** To add or remove a binding. */
    public static List<Need> toBind(Binding binding) {
        String namespace = binding.getNamespace();
        List<Need> needs = new ArrayList<>(toReadSource(binding));
        needs.addAll(
                binding.hasQueue()
                        ? List.of(queue(ACTION_PUBLISH, namespace, binding.getQueue()))
                        : toForward(namespace, binding.getExchange(), null));
        return needs;
    }

    /** To get the messages that a binding matches. */
    public static List<Need> toReadSource(Binding binding) {
        List<Need> needs = new ArrayList<>();
        needs.add(exchange(ACTION_CONSUME, binding.getNamespace(), binding.getSource()));
        if (isOfSubjects(binding.getNamespace(), binding.getSource())) {
            filters(binding.getKey()).forEach(filter -> needs.add(Need.subject(ACTION_CONSUME, filter)));
        }
        return needs;
    }

    /** Filters that together cover the subjects of a binding's key. Unlike {@code >}, a {@code #} also stands for no word. */
    private static List<String> filters(String key) {
        List<String> words = Arrays.stream(key.split("\\.", -1))
                .map(word -> word.equals("*") ? word : RoutingKeySubjects.token(word))
                .toList();
        int any = words.indexOf("#");
        if (any < 0) {
            return List.of(covering(words));
        }
        List<String> head = words.subList(0, any);
        boolean matchesHead =
                any > 0 && words.subList(any, words.size()).stream().allMatch("#"::equals);
        return matchesHead ? List.of(below(head), covering(head)) : List.of(below(head));
    }

    /** A key can exceed the limits of subjects, and still reach queues. It then needs the permission for all that begins as it does. */
    private static String covering(List<String> tokens) {
        String whole = String.join(".", tokens);
        return isFilter(whole) ? whole : below(tokens.subList(0, tokens.size() - 1));
    }

    /** The filter for all subjects below the longest valid beginning of the tokens. */
    private static String below(List<String> tokens) {
        String head = "";
        for (int i = 0; i < tokens.size() && isFilter(head + tokens.get(i) + ".>"); i++) {
            head += tokens.get(i) + ".";
        }
        return head + ">";
    }

    private static boolean isFilter(String text) {
        try {
            SubjectFilter.parse(text);
            return true;
        } catch (InvalidSubjectException e) {
            return false;
        }
    }

    /** For the settings with which a queue group reaches beyond itself. */
    public static List<Need> toConfigure(String topic, String group, QueueConfig config) {
        List<Need> needs = new ArrayList<>();
        if (config.hasDeadLetterExchange()) {
            DeadLetterExchange target = config.getDeadLetterExchange();
            needs.add(Need.topic(ACTION_CONSUME, topic));
            needs.addAll(toForward(
                    DeclaredNames.namespace(target.getNamespace()),
                    target.getExchange(),
                    target.hasRoutingKey() ? target.getRoutingKey() : null));
        }
        if (config.hasDeadLetterTopic() || config.hasPush()) {
            needs.add(Need.topic(ACTION_CONSUME, topic));
        }
        if (config.hasPush()) { // the endpoint becomes a member
            needs.add(Need.group(ACTION_CONSUME, group, Need.topic(ACTION_CONSUME, topic)));
        }
        if (config.hasDeadLetterTopic()) {
            needs.add(Need.topic(ACTION_PUBLISH, config.getDeadLetterTopic()));
        }
        if (config.getOverflow() == QueueOverflow.QUEUE_OVERFLOW_REFUSE_NEW) {
            needs.add(Need.topic(Action.ACTION_ALTER, topic));
        }
        return needs;
    }

    /**
     * To make an exchange the destination of a binding, an alternate exchange, or a dead-letter exchange.
     *
     * @param routingKey null if the messages keep their own
     */
    public static List<Need> toForward(String namespace, String exchange, @Nullable String routingKey) {
        if (exchange.isEmpty() && routingKey == null) {
            return List.of(allQueues(ACTION_PUBLISH, namespace));
        }
        if (isOfSubjects(namespace, exchange)) {
            // The key of a binding limits nothing: a message that matches it can have any other key in CC.
            return List.of(
                    exchange(ACTION_PUBLISH, namespace, exchange),
                    routingKey == null ? Need.subject(ACTION_PUBLISH, ">") : toUseKey(routingKey));
        }
        return List.of(toPublish(namespace, exchange, routingKey == null ? "" : routingKey));
    }
}
