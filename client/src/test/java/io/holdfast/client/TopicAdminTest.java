package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.GetTopicResponse;
import io.holdfast.v1.Topic;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.UpdateTopicRequest;
import io.holdfast.v1.UpdateTopicResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class TopicAdminTest {
    @Test
    void shouldReplaceALocalLimitThatAnotherClientSetsMeanwhile() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new ChangedAfterTheFirstRead())
                .build()
                .start();
        try (HoldfastClient client = HoldfastClient.connect("127.0.0.1:" + server.getPort())) {
            TopicConfig unlimited = TopicConfig.builder().partitions(1).build();

            assertThat(client.topics().update("t", unlimited).config().retainLocalBytes())
                    .isNull();
        } finally {
            server.shutdownNow();
        }
    }

    private static final class ChangedAfterTheFirstRead extends TopicServiceGrpc.TopicServiceImplBase {
        private final Topic.Builder topic = Topic.newBuilder().setName("t").setVersion(1);

        @Override
        public synchronized void getTopic(GetTopicRequest request, StreamObserver<GetTopicResponse> to) {
            topic.getConfigBuilder().setPartitions(1);
            to.onNext(GetTopicResponse.newBuilder().setTopic(topic).build());
            to.onCompleted();
            topic.setVersion(2).getConfigBuilder().setRetainLocalBytes(1024);
        }

        @Override
        public synchronized void updateTopic(UpdateTopicRequest request, StreamObserver<UpdateTopicResponse> to) {
            if (request.getExpectedVersion() != 0 && request.getExpectedVersion() != topic.getVersion()) {
                to.onError(StatusProto.toStatusRuntimeException(Status.newBuilder()
                        .setCode(Code.ABORTED_VALUE)
                        .addDetails(Any.pack(ErrorInfo.newBuilder()
                                .setReason("VERSION_MISMATCH")
                                .build()))
                        .build()));
                return;
            }
            FieldMaskUtil.merge(
                    request.getUpdateMask(),
                    request.getConfig(),
                    topic.getConfigBuilder(),
                    new FieldMaskUtil.MergeOptions().setReplacePrimitiveFields(true));
            to.onNext(UpdateTopicResponse.newBuilder().setTopic(topic).build());
            to.onCompleted();
        }
    }
}
