package io.holdfast.protocols.rocketmq;

import com.google.common.base.Preconditions;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The handler of each request code. It is filled before the first client connects. */
final class RequestTable {
    private final Map<Integer, Handler> handlers = new HashMap<>();

    /** Runs on the event loop, in the order of the requests, after the login. It may throw, and may complete on any thread. */
    @FunctionalInterface
    interface Handler {
        CompletableFuture<Response> handle(RocketMqSession session, RocketMqFrame request);
    }

    void add(int code, Handler handler) {
        Preconditions.checkState(handlers.put(code, handler) == null, "request %s has two handlers", code);
    }

    CompletableFuture<Response> handle(RocketMqSession session, RocketMqFrame request) {
        Handler handler = handlers.get(request.code());
        if (handler == null) {
            throw RocketMqError.unsupported(feature(request.code()) + " (request " + request.code() + ")");
        }
        return handler.handle(session, request);
    }

    private static String feature(int code) {
        return switch (code) {
            case 12 -> "queries by key";
            case 33 -> "queries by message id";
            case 370 -> "the recall of messages";
            case 400, 401, 200_050, 200_051, 200_052, 200_053, 200_054, 200_055, 200_151 -> "pop consumers";
            case 513 -> "static topics";
            default -> "this admin call";
        };
    }
}
