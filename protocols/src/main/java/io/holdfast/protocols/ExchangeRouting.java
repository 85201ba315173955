package io.holdfast.protocols;

import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.SubjectRouting;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.protocols.queues.exchange.route.RoutingTable;
import io.holdfast.protocols.queues.exchange.route.SubjectMessages;
import io.holdfast.subject.RecordSubjects;

/** Routes the records of subjects through {@code amq.topic}, without a node. */
public final class ExchangeRouting implements SubjectRouting {
    @Override
    public Routes in(Namespace root) {
        RoutingTable table = new RoutingTable(name -> root);
        return (subject, record, copies) -> {
            if (SubjectMessages.isRouted(subject, record, true)) {
                BrokerMessage message = SubjectMessages.of(
                        subject,
                        RecordSubjects.replyTo(record.headers()),
                        RecordConversion.toApi(RecordSubjects.without(record)));
                table.of(root.name(), Namespace.SUBJECTS, SubjectMessages.keys(subject), message, false)
                        .queues()
                        .forEach(queue -> copies.accept(queue.getDeclaration().getName(), message));
            }
        };
    }
}
