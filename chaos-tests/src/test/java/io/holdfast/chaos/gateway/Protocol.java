package io.holdfast.chaos.gateway;

import java.util.function.Function;

/** The protocols that must agree. */
enum Protocol {
    GRPC(GrpcGateway::new),
    HTTP(HttpGateway::new),
    KAFKA(KafkaGateway::new);

    private final Function<Login, Gateway> open;

    Protocol(Function<Login, Gateway> open) {
        this.open = open;
    }

    /** Connects with the first request. */
    Gateway open(Login login) {
        return open.apply(login);
    }
}
