package io.holdfast.node.request;

import com.google.common.collect.ImmutableList;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A service of the API: which operation answers which method. gRPC serves it as it is; another protocol translates its
 * requests and finds the operation here. Immutable once built.
 *
 * @param descriptor as generated from the API's definition; every method of it has an operation
 */
public record ApiService(ServiceDescriptor descriptor, List<Unary<?, ?>> unary, List<Streaming<?, ?>> streaming) {

    /**
     * A method with one request and one response.
     *
     * @param isQuick whether the operation would not block for a request of another node, which then stays on its event loop; null if any may
     */
    public record Unary<Q, R>(
            MethodDescriptor<Q, R> method,
            Operation<Q, R> operation,
            @Nullable Predicate<Q> isQuick) {
        public Unary(MethodDescriptor<Q, R> method, Operation<Q, R> operation) {
            this(method, operation, null);
        }

        /** @param wrapped must not block where the operation does not */
        public Unary<Q, R> withOperation(Operation<Q, R> wrapped) {
            return new Unary<>(method, wrapped, isQuick);
        }
    }

    /** A method with a stream of responses, and of requests, of which there may be just one. */
    public record Streaming<Q, R>(MethodDescriptor<Q, R> method, StreamOperation<Q, R> operation) {}

    public static Builder of(ServiceDescriptor descriptor) {
        return new Builder(descriptor);
    }

    /** Takes the operations of a service one by one. */
    public static final class Builder {
        private final ServiceDescriptor descriptor;
        private final ImmutableList.Builder<Unary<?, ?>> unary = ImmutableList.builder();
        private final ImmutableList.Builder<Streaming<?, ?>> streaming = ImmutableList.builder();

        private Builder(ServiceDescriptor descriptor) {
            this.descriptor = descriptor;
        }

        public <Q, R> Builder unary(MethodDescriptor<Q, R> method, Operation<Q, R> operation) {
            unary.add(new Unary<>(method, operation));
            return this;
        }

        public <Q, R> Builder unary(MethodDescriptor<Q, R> method, Operation<Q, R> operation, Predicate<Q> isQuick) {
            unary.add(new Unary<>(method, operation, isQuick));
            return this;
        }

        public <Q, R> Builder streaming(MethodDescriptor<Q, R> method, StreamOperation<Q, R> operation) {
            streaming.add(new Streaming<>(method, operation));
            return this;
        }

        public ApiService build() {
            return new ApiService(descriptor, unary.build(), streaming.build());
        }
    }
}
