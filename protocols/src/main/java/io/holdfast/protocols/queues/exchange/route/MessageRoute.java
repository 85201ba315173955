package io.holdfast.protocols.queues.exchange.route;

import io.holdfast.v1.DeclaredQueue;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The destinations of an AMQP or STOMP message. Each queue occurs once.
 *
 * @param delayed the queues to which each way leads through a delayed exchange, if the message asks for a delay
 * @param reachesSubjects whether it comes, without a delay, to the exchange whose routing keys are subjects
 * @param reachesSubjectsDelayed whether it comes to that exchange only after its delay
 */
public record MessageRoute(
        Collection<DeclaredQueue> queues,
        Collection<DeclaredQueue> delayed,
        boolean reachesSubjects,
        boolean reachesSubjectsDelayed) {
    static final MessageRoute NOWHERE = new MessageRoute(List.of(), List.of(), false, false);

    /** The way to some of the queues, and not to subjects. */
    public MessageRoute only(Predicate<DeclaredQueue> which) {
        return new MessageRoute(
                queues.stream().filter(which).toList(),
                delayed.stream().filter(which).toList(),
                false,
                false);
    }
}
