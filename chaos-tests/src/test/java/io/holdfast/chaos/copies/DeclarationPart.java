package io.holdfast.chaos.copies;

import io.holdfast.client.Binding;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.QueueDeclaration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Exchanges, declared queues and bindings, which come and go. {@link QueueGroupPart} consumes from the queues. */
final class DeclarationPart implements Part {
    private static final String NAMESPACE = "/";
    private static final List<Exchange> EXCHANGES = List.of(
            Exchange.of("entry", Exchange.Type.FANOUT),
            Exchange.of("by-key", Exchange.Type.DIRECT),
            Exchange.of("by-pattern", Exchange.Type.TOPIC));

    /** A queue that ends by itself returns under its name. */
    private static final String EXPIRING = "expiring";

    private final List<String> queues = new ArrayList<>();
    private final List<String> deleted = new ArrayList<>();

    @Override
    public Set<String> components() {
        return Set.of("Namespaces");
    }

    @Override
    public int weight() {
        return 14;
    }

    @Override
    public void change(Step step) {
        ExchangeAdmin admin = step.client().exchanges();
        if (queues.size() < 3 && step.oneIn(2)) {
            declare(step);
            return;
        }
        String queue = step.pick(queues);
        switch (step.below(17)) {
            case 16 -> {
                Exchange other = Exchange.of(
                        step.pick(EXCHANGES).name(), step.pick(EXCHANGES).type());
                step.say("declare again", other);
                admin.deleteExchange(NAMESPACE, other.name(), false);
                admin.declare(other);
            }
            case 0 -> {
                step.say("delete", queue);
                admin.deleteQueue(NAMESPACE, queue, false, false);
                queues.remove(queue);
                if (!queue.equals(EXPIRING)) {
                    deleted.add(queue);
                }
            }
            case 1 -> {
                step.say("purge", queue);
                admin.purgeQueue(NAMESPACE, queue);
            }
            case 2, 3, 4 -> bind(step, Binding.toQueue(step.pick(EXCHANGES).name(), queue, key(step)));
            case 5, 6 ->
                bind(
                        step,
                        Binding.toExchange(
                                "entry", step.pick(EXCHANGES.subList(1, 3)).name(), key(step)));
            case 7, 8, 9 -> {
                Binding binding = step.pick(admin.bindings(NAMESPACE).stream()
                        .filter(one ->
                                EXCHANGES.stream().anyMatch(own -> own.name().equals(one.source())))
                        .toList());
                step.say("remove", binding);
                admin.unbind(binding);
            }
            default -> {
                ExchangeMessage message = step.oneIn(2)
                        ? ExchangeMessage.of("", queue, step.unique("v"))
                        : ExchangeMessage.of(step.pick(EXCHANGES).name(), key(step), step.unique("v"));
                step.say("publish to", message.exchange(), message.routingKey());
                admin.publish(message);
            }
        }
    }

    private void declare(Step step) {
        ExchangeAdmin admin = step.client().exchanges();
        List<String> known =
                admin.exchanges(NAMESPACE).stream().map(Exchange::name).toList();
        EXCHANGES.stream().filter(one -> !known.contains(one.name())).forEach(admin::declare);
        QueueDeclaration queue = queues.contains(EXPIRING)
                ? QueueDeclaration.of(step.unique("queue-"))
                        .withArguments(step.pick(List.<Map<String, Object>>of(
                                Map.of(),
                                Map.of("x-max-length", 3L),
                                Map.of("x-max-priority", 5L),
                                Map.of("x-message-ttl", ClockPart.AGE.toMillis()))))
                : QueueDeclaration.of(EXPIRING)
                        .withArguments(Map.of("x-expires", Duration.ofDays(20).toMillis()));
        step.say("declare", queue);
        admin.declare(queue);
        queues.add(queue.name());
    }

    private static String key(Step step) {
        return "key" + step.below(2);
    }

    private static void bind(Step step, Binding binding) {
        step.say("add", binding);
        step.client().exchanges().bind(binding);
    }

    @Override
    public void tidy(Site source, Site mirror) {
        deleted.forEach(mirror::deleteTopic);
    }

    @Override
    public void see(Site site, View view) {
        ExchangeAdmin admin = site.client().exchanges();
        view.putAll(
                "exchanges",
                admin.exchanges(NAMESPACE).stream().map(Exchange::toString).sorted());
        view.putAll(
                "bindings",
                admin.bindings(NAMESPACE).stream().map(Binding::toString).sorted());
        for (DeclaredQueue queue : admin.queues(NAMESPACE)) {
            view.put(
                    "declaration of " + queue.declaration().name(),
                    List.of(queue.declaration(), queue.topic() + "/" + queue.group(), queue.ownsTopic()));
        }
    }
}
