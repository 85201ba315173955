package io.holdfast.protocols.rabbitmq.amqp;

/** The AMQP codes for a returned message, and for a closed channel or connection. The text of a reply begins with the name. */
enum ReplyCode {
    NO_ROUTE(312),
    CONNECTION_FORCED(320),
    ACCESS_REFUSED(403),
    NOT_FOUND(404),
    RESOURCE_LOCKED(405),
    PRECONDITION_FAILED(406),
    FRAME_ERROR(501),
    COMMAND_INVALID(503),
    CHANNEL_ERROR(504),
    UNEXPECTED_FRAME(505),
    RESOURCE_ERROR(506),
    NOT_ALLOWED(530),
    NOT_IMPLEMENTED(540),
    INTERNAL_ERROR(541);

    final int number;

    ReplyCode(int number) {
        this.number = number;
    }

    /** Whether it closes only the channel on which it occurs. */
    boolean isOfChannel() {
        return number / 100 == 4;
    }
}
