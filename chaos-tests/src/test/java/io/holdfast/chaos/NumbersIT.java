package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FieldDescriptor.Type;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.testing.HoldfastExtension;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.DeadLetterServiceGrpc;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.RecoveryServiceGrpc;
import io.holdfast.v1.RetainedServiceGrpc;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.ScheduleServiceGrpc;
import io.holdfast.v1.SchemaServiceGrpc;
import io.holdfast.v1.ScrubServiceGrpc;
import io.holdfast.v1.SessionServiceGrpc;
import io.holdfast.v1.SnapshotServiceGrpc;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every number of every request of the public API, set to what it cannot mean and to the most there is. */
class NumbersIT {
    /** The topic, the group, and all other names in requests. */
    private static final String NAME = "numbers";

    /** Messages without which a request asks for nothing. */
    private static final Set<String> OTHERS = Set.of("partition", "records", "settlements", "places", "targets");

    private static final int ANSWER_SECONDS = 10;
    private static final Set<String> ANY_NUMBER = Set.of("correlation_id", "hash_first", "hash_last");
    private static final List<ServiceDescriptor> SERVICES = List.of(
            BackupServiceGrpc.getServiceDescriptor(),
            ClusterServiceGrpc.getServiceDescriptor(),
            DeadLetterServiceGrpc.getServiceDescriptor(),
            QueueGroupServiceGrpc.getServiceDescriptor(),
            LogServiceGrpc.getServiceDescriptor(),
            QueueServiceGrpc.getServiceDescriptor(),
            RetainedServiceGrpc.getServiceDescriptor(),
            RouteServiceGrpc.getServiceDescriptor(),
            ScheduleServiceGrpc.getServiceDescriptor(),
            SchemaServiceGrpc.getServiceDescriptor(),
            RecoveryServiceGrpc.getServiceDescriptor(),
            ScrubServiceGrpc.getServiceDescriptor(),
            SnapshotServiceGrpc.getServiceDescriptor(),
            SessionServiceGrpc.getServiceDescriptor(),
            ConsumerGroupServiceGrpc.getServiceDescriptor(),
            TopicServiceGrpc.getServiceDescriptor());

    @RegisterExtension
    static final HoldfastExtension HOLDFAST = new HoldfastExtension();

    private static HoldfastClient client;
    private static Channel channel;

    @BeforeAll
    static void start() {
        client = HOLDFAST.client();
        channel = HOLDFAST.channel();
        client.topics().create(NAME, 1, 1);
        client.queueGroups().create(NAME, NAME, QueueGroupConfig.builder().build());
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 5; i++) {
                producer.send(ProducerRecord.of(NAME, null, new byte[] {1}));
            }
            producer.flush();
        }
    }

    /** A field, and the messages around it, outermost first. */
    private record Place(MethodDescriptor<Message, Message> method, List<FieldDescriptor> path) {
        FieldDescriptor field() {
            return path.get(path.size() - 1);
        }

        @Override
        public String toString() {
            return method.getFullMethodName() + " "
                    + String.join(
                            ".", path.stream().map(FieldDescriptor::getName).toList());
        }
    }

    @Test
    void shouldRefuseWhatNoFieldCanMeanAndNameTheField() {
        List<String> wrong = new ArrayList<>();
        for (Place place : places()) {
            for (Object nonsense : nonsense(place.field())) {
                Status status = call(place, nonsense);
                if (status.getCode() != Status.Code.INVALID_ARGUMENT
                        || !String.valueOf(status.getDescription())
                                .contains(place.field().getName())) {
                    wrong.add(place + " = " + text(nonsense) + ": " + status);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void shouldAnswerTheMostThereIsWithAResultOrATypedRefusal() {
        List<String> wrong = new ArrayList<>();
        for (Place place : places()) {
            Object most = most(place.field());
            Status status = call(place, most);
            if (Set.of(Status.Code.INTERNAL, Status.Code.UNKNOWN, Status.Code.DATA_LOSS, Status.Code.UNIMPLEMENTED)
                    .contains(status.getCode())) {
                wrong.add(place + " = " + text(most) + ": " + status);
            }
        }
        assertThat(wrong).isEmpty();
    }

    private static String text(Object value) {
        return value.toString().replace('\n', ' ');
    }

    // ---- which

    private static List<Place> places() {
        List<Place> places = new ArrayList<>();
        for (ServiceDescriptor service : SERVICES) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                @SuppressWarnings("unchecked")
                MethodDescriptor<Message, Message> one = (MethodDescriptor<Message, Message>) method;
                find(one, prototype(one).getDescriptorForType().getFields(), List.of(), places);
            }
        }
        assertThat(places).hasSizeGreaterThan(60);
        return places;
    }

    private static Message prototype(MethodDescriptor<Message, Message> method) {
        return ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype();
    }

    private static void find(
            MethodDescriptor<Message, Message> method,
            List<FieldDescriptor> fields,
            List<FieldDescriptor> above,
            List<Place> places) {
        for (FieldDescriptor field : fields) {
            List<FieldDescriptor> path = new ArrayList<>(above);
            path.add(field);
            boolean isUnsigned = field.getType() == Type.UINT32 || field.getType() == Type.UINT64;
            if (isTime(field) || (isUnsigned && !ANY_NUMBER.contains(field.getName()))) {
                places.add(new Place(method, path));
            } else if (field.getJavaType() == JavaType.MESSAGE && !field.isMapField()) {
                find(method, field.getMessageType().getFields(), path, places);
            }
        }
    }

    private static boolean isTime(FieldDescriptor field) {
        return field.getJavaType() == JavaType.MESSAGE
                && (field.getMessageType().equals(Duration.getDescriptor())
                        || field.getMessageType().equals(Timestamp.getDescriptor()));
    }

    private static List<Object> nonsense(FieldDescriptor field) {
        if (isTime(field)) {
            return field.getMessageType().equals(Duration.getDescriptor())
                    ? List.of(
                            Duration.newBuilder().setSeconds(-1).build(),
                            Duration.newBuilder().setSeconds(Long.MAX_VALUE).build(),
                            Duration.newBuilder().setSeconds(1).setNanos(-1).build())
                    : List.of(
                            Timestamp.newBuilder().setSeconds(Long.MIN_VALUE).build(),
                            Timestamp.newBuilder().setNanos(-1).build());
        }
        return field.getType() == Type.UINT64 ? List.of(-1L, Long.MIN_VALUE) : List.of(-1, Integer.MIN_VALUE);
    }

    private static Object most(FieldDescriptor field) {
        if (isTime(field)) {
            return field.getMessageType().equals(Duration.getDescriptor())
                    ? Duration.newBuilder().setSeconds(315_576_000_000L).build()
                    : Timestamp.newBuilder().setSeconds(253_402_300_799L).build();
        }
        return field.getType() == Type.UINT64 ? (Object) Long.MAX_VALUE : (Object) Integer.MAX_VALUE;
    }

    // ---- requests

    /** As a client would fill it, but for this field. */
    private static Message request(Place place, Object value) {
        return fill(prototype(place.method).newBuilderForType(), place.path, value)
                .build();
    }

    private static Message.Builder fill(Message.Builder message, List<FieldDescriptor> path, Object value) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            boolean isOnPath = !path.isEmpty() && path.get(0).equals(field);
            boolean isAlternative = field.getRealContainingOneof() != null;
            Object set = null;
            if (isOnPath && path.size() == 1) {
                set = value;
            } else if (isOnPath) {
                set = fill(message.newBuilderForField(field), path.subList(1, path.size()), value)
                        .build();
            } else if (!isAlternative
                    && field.getType() == Type.STRING
                    && !field.getName().endsWith("token")) {
                set = NAME;
            } else if (field.getName().equals("value") && field.getType() == Type.BYTES) {
                set = ByteString.copyFromUtf8("x");
            } else if (field.getType() == Type.ENUM && !isAlternative) {
                set = field.getEnumType().findValueByNumber(1);
            } else if (!isAlternative
                    && field.getJavaType() == JavaType.MESSAGE
                    && field.getName().equals("to")) {
                set = Start.newBuilder().setEarliest(true).build();
            } else if (!isAlternative && field.getJavaType() == JavaType.MESSAGE && OTHERS.contains(field.getName())) {
                set = fill(message.newBuilderForField(field), List.of(), value).build();
            }
            if (set != null && field.isRepeated()) {
                message.addRepeatedField(field, set);
            } else if (set != null) {
                message.setField(field, set);
            }
        }
        return message;
    }

    private static Status call(Place place, Object value) {
        Message request = request(place, value);
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS);
        CompletableFuture<Status> status = new CompletableFuture<>();
        StreamObserver<Message> answers = new StreamObserver<>() {
            @Override
            public void onNext(Message answer) {
                status.complete(Status.OK.withDescription(text(answer)));
            }

            @Override
            public void onError(Throwable failure) {
                status.complete(Status.fromThrowable(failure));
            }

            @Override
            public void onCompleted() {
                status.complete(Status.OK);
            }
        };
        var call = channel.newCall(place.method, options);
        if (place.method.getType().clientSendsOneMessage()) {
            ClientCalls.asyncServerStreamingCall(call, request, answers);
        } else {
            ClientCalls.asyncBidiStreamingCall(call, answers).onNext(request);
        }
        try {
            return status.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            return Status.OK.withDescription("no answer yet: it waits for something to say");
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        } finally {
            call.cancel("the test has seen enough", null);
        }
    }
}
