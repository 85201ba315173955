package io.holdfast.node;

import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import java.util.function.BiConsumer;

/** Tells a command which queues the relay would give a record. The module of the protocols provides it as a service. */
public interface SubjectRouting {
    /** @param root the namespace {@code /} */
    Routes in(Namespace root);

    /** The routes of one version of the namespace. */
    interface Routes {
        /**
         * @param record as its home has it
         * @param copies gets the name of each queue, and its message
         */
        void route(Subject subject, LogRecord record, BiConsumer<String, BrokerMessage> copies);
    }
}
