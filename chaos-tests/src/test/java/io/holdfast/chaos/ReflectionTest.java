package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.holdfast.testing.HoldfastExtension;
import java.io.IOException;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What tools such as grpcurl learn from a node. */
class ReflectionTest {
    @RegisterExtension
    static final HoldfastExtension HOLDFAST = new HoldfastExtension();

    /** Both versions have the same messages. */
    static MethodDescriptor<ServerReflectionRequest, ServerReflectionResponse> method(String version) {
        return ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                .setFullMethodName("grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
                .build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v1alpha"})
    void shouldDescribeTheDetailsOfErrors(String version) throws IOException {
        assertThat(fileOf(version, "google.rpc.Status").getName()).isEqualTo("google/rpc/status.proto");
        assertThat(fileOf(version, "google.rpc.ErrorInfo").getName()).isEqualTo("google/rpc/error_details.proto");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v1alpha"})
    void shouldDescribeEachServiceThatItLists(String version) throws IOException {
        var services = ask(version, ServerReflectionRequest.newBuilder().setListServices(""))
                .getListServicesResponse()
                .getServiceList();

        assertThat(services).extracting(ServiceResponse::getName).contains("holdfast.v1.LogService");
        for (ServiceResponse service : services) {
            FileDescriptorProto file = fileOf(version, service.getName());
            assertThat(file.getServiceList())
                    .extracting(one -> file.getPackage() + "." + one.getName())
                    .contains(service.getName());
        }
    }

    private static FileDescriptorProto fileOf(String version, String symbol) throws IOException {
        ServerReflectionResponse answer =
                ask(version, ServerReflectionRequest.newBuilder().setFileContainingSymbol(symbol));
        assertThat(answer.getErrorResponse().getErrorMessage()).as(symbol).isEmpty();
        return FileDescriptorProto.parseFrom(answer.getFileDescriptorResponse().getFileDescriptorProto(0));
    }

    private static ServerReflectionResponse ask(String version, ServerReflectionRequest.Builder request) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(HOLDFAST.address()).usePlaintext().build();
        try {
            return ClientCalls.blockingUnaryCall(channel, method(version), CallOptions.DEFAULT, request.build());
        } finally {
            channel.shutdownNow();
        }
    }
}
