package io.holdfast.client;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Executor;

/** Adds the credentials to each call. A token is fetched on a thread of gRPC that may block, while the call waits. */
final class LoginHeader extends CallCredentials implements ClientInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Credentials credentials;

    LoginHeader(Credentials credentials) {
        this.credentials = credentials;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withCallCredentials(this));
    }

    @Override
    public void applyRequestMetadata(RequestInfo call, Executor offload, MetadataApplier applier) {
        if (credentials.isFixed()) {
            apply(applier);
        } else {
            offload.execute(() -> apply(applier));
        }
    }

    private void apply(MetadataApplier applier) {
        Metadata headers = new Metadata();
        try {
            headers.put(AUTHORIZATION, credentials.header());
        } catch (RuntimeException e) {
            applier.fail(Status.UNAVAILABLE.withCause(new HoldfastException(
                    ErrorReason.UNAVAILABLE,
                    WriteOutcome.NOT_APPLIED,
                    "check the identity provider: cannot get a token: " + e)));
            return;
        }
        applier.apply(headers);
    }
}
