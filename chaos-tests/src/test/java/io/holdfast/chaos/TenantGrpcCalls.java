package io.holdfast.chaos;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.holdfast.chaos.TenantTable.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Sends the rows of a {@link TenantTable} over gRPC. A stream can get a list of messages, and its first response is the answer. */
final class TenantGrpcCalls implements TenantTable.Calls, AutoCloseable {
    private final Map<String, MethodDescriptor<?, ?>> methods;
    private final ManagedChannel channel;

    TenantGrpcCalls(RunningCluster cluster, Map<String, MethodDescriptor<?, ?>> methods) throws IOException {
        this.methods = methods;
        channel = Grpc.newChannelBuilder(
                        cluster.address(TwoTenants.NODE),
                        TlsChannelCredentials.newBuilder()
                                .trustManager(
                                        cluster.certificates().resolve("ca.crt").toFile())
                                .build())
                .build();
    }

    /** The answer for a response whose items can have errors. Routes list hidden topics as unknown. */
    static Answer answer(JsonNode response) {
        return new Answer(
                response,
                Stream.of("error", "unknownTopics")
                        .flatMap(field -> response.findValues(field).stream())
                        .filter(found -> !found.isEmpty())
                        .map(JsonNode::toString)
                        .collect(Collectors.joining()));
    }

    /** For a call that needs more than its first response. */
    Channel as(String user) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), TwoTenants.basic(user));
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public Answer send(String user, String call, JsonNode request) {
        try {
            return send(user, methods.get(call), request.isArray() ? request : List.of(request));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(call + " " + request, e);
        }
    }

    private <Q, R> Answer send(String user, MethodDescriptor<Q, R> method, Iterable<JsonNode> requests)
            throws InvalidProtocolBufferException {
        ClientCall<Q, R> call = as(user).newCall(
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(RunningCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        CompletableFuture<Object> first = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        first.complete(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.complete(status);
                    }
                },
                new Metadata());
        call.request(1);
        for (JsonNode request : requests) {
            Message.Builder message = ((Message) method.parseRequest(InputStream.nullInputStream())).toBuilder();
            JsonFormat.parser().merge(request.toString(), message);
            call.sendMessage(method.parseRequest(message.build().toByteString().newInput()));
        }
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        Object result = first.join();
        if (!method.getType().serverSendsOneMessage()) {
            call.cancel("the answer is known", null);
        }
        return result instanceof Message response
                ? answer(TenantTable.json(JsonFormat.printer().print(response)))
                : new Answer(TenantTable.json("{}"), result.toString());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
