package io.holdfast.node.server;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorDetailsProto;
import com.google.rpc.StatusProto;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.reflection.v1.ServerReflectionProto;

/** The two versions of gRPC reflection. On one port, both describe its services and the details of errors. */
final class ReflectionServices {
    private ReflectionServices() {}

    /** gRPC describes only the files that the schema of some service imports. So this service's schema imports those of errors. */
    static BindableService v1() {
        ServerServiceDefinition standard =
                ProtoReflectionServiceV1.newInstance().bindService();
        FileDescriptor schema = importing(
                ServerReflectionProto.getDescriptor(), StatusProto.getDescriptor(), ErrorDetailsProto.getDescriptor());
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        standard.getServiceDescriptor().getName())
                .setSchemaDescriptor((ProtoFileDescriptorSupplier) () -> schema);
        standard.getServiceDescriptor().getMethods().forEach(descriptor::addMethod);
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
        standard.getMethods().forEach(service::addMethod);
        return service::build;
    }

    private static FileDescriptor importing(FileDescriptor... imports) {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setName("holdfast/reflection.proto");
        for (FileDescriptor imported : imports) {
            file.addDependency(imported.getName());
        }
        try {
            return FileDescriptor.buildFrom(file.build(), imports);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("deprecation") // many tools know only this version
    static BindableService v1alpha() {
        return ProtoReflectionService.newInstance();
    }
}
