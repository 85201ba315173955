package io.holdfast.node.gateway.kafka.mirror;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** Answers questions on groups and permissions in the versions of Kafka 2.5. Its group "busy" has a member, and "idle" has none. */
final class OldBroker implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final Map<ApiKeys, Integer> VERSIONS = Map.of(
            ApiKeys.API_VERSIONS, 3,
            ApiKeys.METADATA, 9,
            ApiKeys.FIND_COORDINATOR, 3,
            ApiKeys.LIST_GROUPS, 3,
            ApiKeys.DESCRIBE_GROUPS, 5,
            ApiKeys.DESCRIBE_ACLS, 2);

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName(HOST));

    volatile Errors aclError = Errors.SECURITY_DISABLED;
    volatile int clusterOperations;

    OldBroker() throws IOException {
        Thread acceptor = new Thread(() -> {
            try {
                while (true) {
                    Socket socket = server.accept();
                    new Thread(() -> serve(socket)).start();
                }
            } catch (IOException closed) {
                // The test has ended.
            }
        });
        acceptor.start();
    }

    String address() {
        return HOST + ":" + server.getLocalPort();
    }

    private void serve(Socket socket) {
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            while (true) {
                ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                RequestHeader header = RequestHeader.parse(frame);
                AbstractRequest request = AbstractRequest.parseRequest(
                                header.apiKey(), header.apiVersion(), new ByteBufferAccessor(frame))
                        .request;
                ResponseHeader reply = header.toResponseHeader();
                ByteBuffer bytes = RequestUtils.serialize(
                        reply.data(), reply.headerVersion(), answer(request), header.apiVersion());
                out.writeInt(bytes.remaining());
                out.write(bytes.array(), bytes.arrayOffset(), bytes.remaining());
            }
        } catch (IOException closed) {
            // The client has left.
        }
    }

    private ApiMessage answer(AbstractRequest request) {
        return switch (request.apiKey()) {
            case API_VERSIONS -> versions();
            case METADATA -> metadata();
            case FIND_COORDINATOR ->
                new FindCoordinatorResponseData().setHost(HOST).setPort(server.getLocalPort());
            case LIST_GROUPS -> new ListGroupsResponseData().setGroups(List.of(listed("busy"), listed("idle")));
            case DESCRIBE_GROUPS ->
                new DescribeGroupsResponseData()
                        .setGroups(((DescribeGroupsRequest) request)
                                .data().groups().stream()
                                        .map(OldBroker::described)
                                        .toList());
            default -> new DescribeAclsResponseData().setErrorCode(aclError.code());
        };
    }

    private static ApiMessage versions() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        VERSIONS.forEach((api, version) -> response.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion().setApiKey(api.id).setMaxVersion(version.shortValue())));
        return response;
    }

    private ApiMessage metadata() {
        MetadataResponseData response =
                new MetadataResponseData().setClusterId("old").setControllerId(0);
        response.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setHost(HOST)
                        .setPort(server.getLocalPort()));
        return response.setClusterAuthorizedOperations(clusterOperations);
    }

    private static ListGroupsResponseData.ListedGroup listed(String name) {
        return new ListGroupsResponseData.ListedGroup().setGroupId(name).setProtocolType("consumer");
    }

    private static DescribeGroupsResponseData.DescribedGroup described(String name) {
        boolean isBusy = name.equals("busy");
        return new DescribeGroupsResponseData.DescribedGroup()
                .setGroupId(name)
                .setProtocolType("consumer")
                .setGroupState(isBusy ? "Stable" : "Empty")
                .setMembers(isBusy ? List.of(new DescribeGroupsResponseData.DescribedGroupMember()) : List.of());
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
