package io.holdfast.node.server;

import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.holdfast.consensus.Refusal;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The services of a port, which are added while the node starts. Until then, calls to them fail with UNAVAILABLE. By default, gRPC would
 * answer UNIMPLEMENTED, which clients do not retry.
 */
final class ServiceRegistry extends HandlerRegistry {
    private final List<String> foreignPackages;
    private final Map<String, ServerServiceDefinition> services = new ConcurrentHashMap<>();

    private volatile boolean isStarted;

    ServiceRegistry(List<String> foreignPackages) {
        this.foreignPackages = foreignPackages;
    }

    void add(ServerServiceDefinition service) {
        services.put(service.getServiceDescriptor().getName(), service);
    }

    /** Called when no more services will be added. */
    void started() {
        isStarted = true;
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return List.copyOf(services.values());
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String method, @Nullable String authority) {
        String serviceName = MethodDescriptor.extractFullServiceName(method);
        ServerServiceDefinition service = serviceName == null ? null : services.get(serviceName);
        if (service != null) {
            return service.getMethod(method);
        }
        return !isStarted && isExpected(method) ? starting(method) : null;
    }

    private boolean isExpected(String method) {
        return method.startsWith("holdfast.")
                || foreignPackages.stream().anyMatch(name -> method.startsWith(name + "."));
    }

    private static ServerMethodDefinition<byte[], byte[]> starting(String method) {
        MethodDescriptor<byte[], byte[]> descriptor = MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(method)
                .setRequestMarshaller(new Nothing())
                .setResponseMarshaller(new Nothing())
                .build();
        return ServerMethodDefinition.create(descriptor, (call, headers) -> {
            GrpcCalls.refuse(call, Refusal.starting(null));
            return new ServerCall.Listener<>() {};
        });
    }

    private static final class Nothing implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    }
}
