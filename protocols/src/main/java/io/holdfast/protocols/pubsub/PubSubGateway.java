package io.holdfast.protocols.pubsub;

import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.SchemaServiceGrpc;
import com.google.pubsub.v1.SubscriberGrpc;
import io.grpc.MethodDescriptor;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.GrpcDialect;
import io.holdfast.protocols.pubsub.admin.SeekCalls;
import io.holdfast.protocols.pubsub.admin.SnapshotCalls;
import io.holdfast.protocols.pubsub.admin.SubscriptionCalls;
import io.holdfast.protocols.pubsub.admin.TopicCalls;
import io.holdfast.protocols.pubsub.delivery.PublishCalls;
import io.holdfast.protocols.pubsub.delivery.PullCalls;
import io.holdfast.protocols.pubsub.project.GatewayProjects;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The services of Google Pub/Sub. They store nothing, so any node answers any request. gRPC itself answers UNIMPLEMENTED for IAM. */
public final class PubSubGateway {
    public static final GrpcDialect DIALECT = new GrpcDialect("pubsub", "x-goog-api-key", PubSubErrors::status);

    private PubSubGateway() {}

    public static List<ApiService> services(GatewayContext gateway, GatewayProjects projects) {
        ApiService.Builder publisher = ApiService.of(PublisherGrpc.getServiceDescriptor());
        ApiService.Builder subscriber = ApiService.of(SubscriberGrpc.getServiceDescriptor());
        ResourceLookup resources = new ResourceLookup(gateway, projects);
        SnapshotCalls snapshots = new SnapshotCalls(gateway, resources);
        snapshots.addTo(publisher, subscriber);
        new SeekCalls(gateway, resources, snapshots).addTo(subscriber);
        new TopicCalls(gateway, resources).addTo(publisher);
        new SubscriptionCalls(gateway, resources).addTo(publisher, subscriber);
        new PublishCalls(gateway, resources).addTo(publisher);
        new PullCalls(gateway, resources).addTo(subscriber);
        return List.of(
                refusingTheRest(publisher, "this call"),
                refusingTheRest(subscriber, "this call"),
                refusingTheRest(ApiService.of(SchemaServiceGrpc.getServiceDescriptor()), "schemas"));
    }

    /** Methods without an operation answer UNIMPLEMENTED. */
    private static ApiService refusingTheRest(ApiService.Builder service, String feature) {
        ApiService served = service.build();
        Set<MethodDescriptor<?, ?>> rest = new HashSet<>(served.descriptor().getMethods());
        served.unary().forEach(one -> rest.remove(one.method()));
        served.streaming().forEach(one -> rest.remove(one.method()));
        rest.forEach(method -> service.unary(method, (context, request) -> {
            throw PubSubErrors.unimplemented(feature);
        }));
        return service.build();
    }
}
