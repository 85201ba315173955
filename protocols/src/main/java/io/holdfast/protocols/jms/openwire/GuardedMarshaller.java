package io.holdfast.protocols.jms.openwire;

import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.jms.LibraryField;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.DataStructure;
import org.apache.activemq.openwire.BooleanStream;
import org.apache.activemq.openwire.DataStreamMarshaller;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.openwire.v12.MessageAckMarshaller;
import org.jspecify.annotations.Nullable;

/**
 * Limits what ActiveMQ's codec reads from a client. That codec creates exceptions by the name of their class, and nests structures without
 * a limit. So it gets only the structures that clients need, none of which can hold an exception, except for an acknowledgement.
 */
record GuardedMarshaller(DataStreamMarshaller own) implements DataStreamMarshaller {
    private static final LibraryField MARSHALLERS = new LibraryField(OpenWireFormat.class, "dataMarshallers");
    private static final int STRUCTURES_MAX = 100;
    private static final Set<Byte> ALLOWED = Set.of(
            CommandTypes.WIREFORMAT_INFO,
            CommandTypes.CONNECTION_INFO,
            CommandTypes.SESSION_INFO,
            CommandTypes.CONSUMER_INFO,
            CommandTypes.PRODUCER_INFO,
            CommandTypes.TRANSACTION_INFO,
            CommandTypes.DESTINATION_INFO,
            CommandTypes.REMOVE_SUBSCRIPTION_INFO,
            CommandTypes.KEEP_ALIVE_INFO,
            CommandTypes.SHUTDOWN_INFO,
            CommandTypes.REMOVE_INFO,
            CommandTypes.FLUSH_COMMAND,
            CommandTypes.CONSUMER_CONTROL,
            CommandTypes.CONNECTION_CONTROL,
            CommandTypes.MESSAGE_PULL,
            CommandTypes.MESSAGE_ACK,
            CommandTypes.ACTIVEMQ_MESSAGE,
            CommandTypes.ACTIVEMQ_BYTES_MESSAGE,
            CommandTypes.ACTIVEMQ_MAP_MESSAGE,
            CommandTypes.ACTIVEMQ_OBJECT_MESSAGE,
            CommandTypes.ACTIVEMQ_STREAM_MESSAGE,
            CommandTypes.ACTIVEMQ_TEXT_MESSAGE,
            CommandTypes.ACTIVEMQ_BLOB_MESSAGE,
            CommandTypes.ACTIVEMQ_QUEUE,
            CommandTypes.ACTIVEMQ_TOPIC,
            CommandTypes.ACTIVEMQ_TEMP_QUEUE,
            CommandTypes.ACTIVEMQ_TEMP_TOPIC,
            CommandTypes.MESSAGE_ID,
            CommandTypes.ACTIVEMQ_LOCAL_TRANSACTION_ID,
            CommandTypes.ACTIVEMQ_XA_TRANSACTION_ID,
            CommandTypes.CONNECTION_ID,
            CommandTypes.SESSION_ID,
            CommandTypes.CONSUMER_ID,
            CommandTypes.PRODUCER_ID,
            CommandTypes.BROKER_ID);
    private static final Map<Integer, DataStreamMarshaller[]> BY_VERSION = new ConcurrentHashMap<>();

    /** One frame. It counts its structures, which also limits their depth. */
    static final class Input extends ByteBufInputStream {
        private int structures;

        Input(ByteBuf frame) {
            super(frame);
        }

        private void countStructure() {
            if (++structures > STRUCTURES_MAX) {
                throw Refusal.invalid("send at most " + STRUCTURES_MAX + " structures in a frame");
            }
        }
    }

    /** Fails unless this version of ActiveMQ's client has the field. */
    static void checkLibrary() {
        // The first call of a method initializes the class.
    }

    /** The codec has no API for this, and shares its own table with the clients in this process. */
    static DataStreamMarshaller[] install(OpenWireFormat format) {
        DataStreamMarshaller[] original = (DataStreamMarshaller[]) MARSHALLERS.get(format);
        DataStreamMarshaller[] guarded = BY_VERSION.computeIfAbsent(
                format.getVersion(),
                version -> Arrays.stream(original)
                        .map(own -> own == null
                                ? null
                                : new GuardedMarshaller(
                                        own.getDataStructureType() == CommandTypes.MESSAGE_ACK
                                                ? new AckWithPlainCause()
                                                : own))
                        .toArray(DataStreamMarshaller[]::new));
        MARSHALLERS.set(format, guarded);
        return guarded;
    }

    /** An acknowledgement is the same in all versions. Of its cause, only the message is used, and not the name of the class. */
    private static final class AckWithPlainCause extends MessageAckMarshaller {
        @Override
        protected @Nullable Throwable looseUnmarsalThrowable(OpenWireFormat format, DataInput in) throws IOException {
            if (!in.readBoolean()) {
                return null;
            }
            looseUnmarshalString(in);
            return new Throwable(looseUnmarshalString(in));
        }

        @Override
        protected @Nullable Throwable tightUnmarsalThrowable(OpenWireFormat format, DataInput in, BooleanStream flags)
                throws IOException {
            if (!flags.readBoolean()) {
                return null;
            }
            tightUnmarshalString(in, flags);
            return new Throwable(tightUnmarshalString(in, flags));
        }
    }

    @Override
    public DataStructure createObject() {
        byte type = own.getDataStructureType();
        if (type == CommandTypes.BROKER_INFO) {
            throw Refusal.invalid("add a node to the cluster, or use a mirror: networks of brokers are not supported");
        }
        if (!ALLOWED.contains(type)) {
            throw Refusal.invalid("a client must not send the structure of type " + type);
        }
        return own.createObject();
    }

    @Override
    public void looseUnmarshal(OpenWireFormat format, Object structure, DataInput in) throws IOException {
        ((Input) in).countStructure();
        own.looseUnmarshal(format, structure, in);
    }

    @Override
    public byte getDataStructureType() {
        return own.getDataStructureType();
    }

    @Override
    public void looseMarshal(OpenWireFormat format, Object structure, DataOutput out) throws IOException {
        own.looseMarshal(format, structure, out);
    }

    @Override
    public int tightMarshal1(OpenWireFormat format, Object structure, BooleanStream flags) throws IOException {
        return own.tightMarshal1(format, structure, flags);
    }

    @Override
    public void tightMarshal2(OpenWireFormat format, Object structure, DataOutput out, BooleanStream flags)
            throws IOException {
        own.tightMarshal2(format, structure, out, flags);
    }

    @Override
    public void tightUnmarshal(OpenWireFormat format, Object structure, DataInput in, BooleanStream flags)
            throws IOException {
        ((Input) in).countStructure();
        own.tightUnmarshal(format, structure, in, flags);
    }
}
