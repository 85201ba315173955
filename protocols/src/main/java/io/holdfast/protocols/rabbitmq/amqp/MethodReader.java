package io.holdfast.protocols.rabbitmq.amqp;

import io.holdfast.node.message.HeldMessage.Verdict;

/** Reads the fields of AMQP methods. Neighbouring flags share an octet, with the first in the lowest bit. */
final class MethodReader {
    private MethodReader() {}

    static MethodFields read(AmqpMethod method, WireReader in) {
        MethodFields fields = switch (method) {
            case BASIC_PUBLISH -> address(afterTicket(in));
            case BASIC_ACK -> new MethodFields.Settle(in.int64(), bit(in.octet(), 0), Verdict.ACCEPT);
            case BASIC_REJECT -> new MethodFields.Settle(in.int64(), false, refusal(bit(in.octet(), 0)));
            case BASIC_NACK -> nack(in);
            case BASIC_GET -> new MethodFields.Get(afterTicket(in).name(), bit(in.octet(), 0));
            case BASIC_QOS -> new MethodFields.Qos(uint32(in), in.uint16(), bit(in.octet(), 0));
            case BASIC_CONSUME -> consume(afterTicket(in));
            case BASIC_CANCEL -> new MethodFields.Cancel(in.name(), bit(in.octet(), 0));
            case BASIC_RECOVER, BASIC_RECOVER_ASYNC -> new MethodFields.Recover(bit(in.octet(), 0));
            case CONFIRM_SELECT -> new MethodFields.SelectConfirms(bit(in.octet(), 0));
            case EXCHANGE_DECLARE -> declareExchange(afterTicket(in));
            case EXCHANGE_DELETE -> deleteExchange(afterTicket(in));
            case EXCHANGE_BIND, EXCHANGE_UNBIND, QUEUE_BIND ->
                new MethodFields.Bind(
                        afterTicket(in).name(), in.name(), in.name(), bit(in.octet(), 0), FieldTables.read(in));
            case QUEUE_UNBIND ->
                new MethodFields.Bind(afterTicket(in).name(), in.name(), in.name(), false, FieldTables.read(in));
            case QUEUE_DECLARE -> declareQueue(afterTicket(in));
            case QUEUE_PURGE -> new MethodFields.Purge(afterTicket(in).name(), bit(in.octet(), 0));
            case QUEUE_DELETE -> deleteQueue(afterTicket(in));
            case CHANNEL_FLOW -> new MethodFields.Flow(bit(in.octet(), 0));
            case CONNECTION_START_OK -> startOk(in);
            case CONNECTION_TUNE_OK -> new MethodFields.TuneOk(in.uint16(), uint32(in), in.uint16());
            case CONNECTION_OPEN -> open(in);
            case CONNECTION_UPDATE_SECRET -> updateSecret(in);
            default -> MethodFields.None.NONE;
        };
        if (fields != MethodFields.None.NONE) {
            in.checkEnd();
        }
        return fields;
    }

    /** Many methods begin with a field that is no longer used. */
    private static WireReader afterTicket(WireReader in) {
        in.uint16();
        return in;
    }

    private static boolean bit(int flags, int index) {
        return (flags >> index & 1) != 0;
    }

    private static long uint32(WireReader in) {
        return Integer.toUnsignedLong(in.int32());
    }

    private static Verdict refusal(boolean requeues) {
        return requeues ? Verdict.REQUEUE : Verdict.REJECT;
    }

    private static MethodFields address(WireReader in) {
        String exchange = in.name();
        String routingKey = in.name();
        int flags = in.octet();
        return new MethodFields.Address(exchange, routingKey, bit(flags, 0), bit(flags, 1));
    }

    private static MethodFields nack(WireReader in) {
        long tag = in.int64();
        int flags = in.octet();
        return new MethodFields.Settle(tag, bit(flags, 0), refusal(bit(flags, 1)));
    }

    /** The first flag, no-local, has no effect in RabbitMQ either. */
    private static MethodFields consume(WireReader in) {
        String queue = in.name();
        String tag = in.name();
        int flags = in.octet();
        return new MethodFields.Consume(queue, tag, bit(flags, 1), bit(flags, 2), bit(flags, 3), FieldTables.read(in));
    }

    private static MethodFields declareExchange(WireReader in) {
        String name = in.name();
        String type = in.name();
        int flags = in.octet();
        return new MethodFields.DeclareExchange(
                name,
                type,
                bit(flags, 0),
                bit(flags, 1),
                bit(flags, 2),
                bit(flags, 3),
                bit(flags, 4),
                FieldTables.read(in));
    }

    private static MethodFields deleteExchange(WireReader in) {
        String name = in.name();
        int flags = in.octet();
        return new MethodFields.DeleteExchange(name, bit(flags, 0), bit(flags, 1));
    }

    private static MethodFields declareQueue(WireReader in) {
        String name = in.name();
        int flags = in.octet();
        return new MethodFields.DeclareQueue(
                name, bit(flags, 0), bit(flags, 1), bit(flags, 2), bit(flags, 3), bit(flags, 4), FieldTables.read(in));
    }

    private static MethodFields deleteQueue(WireReader in) {
        String name = in.name();
        int flags = in.octet();
        return new MethodFields.DeleteQueue(name, bit(flags, 0), bit(flags, 1), bit(flags, 2));
    }

    private static MethodFields startOk(WireReader in) {
        MethodFields fields = new MethodFields.StartOk(FieldTables.read(in), in.name(), in.longBytes());
        in.shortBytes(); // the locale
        return fields;
    }

    private static MethodFields open(WireReader in) {
        MethodFields fields = new MethodFields.Open(in.name());
        in.shortBytes(); // two reserved fields
        in.octet();
        return fields;
    }

    private static MethodFields updateSecret(WireReader in) {
        MethodFields fields = new MethodFields.UpdateSecret(in.longBytes());
        in.shortBytes(); // the reason
        return fields;
    }
}
