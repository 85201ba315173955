package io.holdfast.chaos.gateway;

import io.holdfast.chaos.HttpsClients;
import io.holdfast.chaos.RunningCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The API as JSON. Bodies are written with single quotes. */
final class HttpGateway implements SubjectGateway {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Login login;
    private final HttpClient http;

    HttpGateway(Login login) {
        this.login = login;
        this.http = HttpsClients.builder(login.tls())
                .version(HttpClient.Version.HTTP_1_1)
                .build();
    }

    /** Sends a request, and returns whatever the node answers. */
    HttpResponse<String> send(String method, String path, String body) {
        return send(method, path, body, BodyHandlers.ofString());
    }

    private <T> HttpResponse<T> send(String method, String path, String body, HttpResponse.BodyHandler<T> answer) {
        String node = URI.create(login.cluster().metricsUrl(Login.NODE)).getAuthority();
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create((login.isEncrypted() ? "https://" : "http://") + node + path))
                .timeout(RunningCluster.PATIENCE)
                .header("Authorization", login.basic())
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(body.replace('\'', '"')));
        try {
            return HttpsClients.send(http, request.build(), answer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JacksonException e) {
            throw new IllegalStateException(json, e);
        }
    }

    private JsonNode call(String method, String path, String body) {
        HttpResponse<String> response = send(method, "/v1/" + path, body);
        JsonNode answer = parse(response.body());
        JsonNode error = response.statusCode() == 200 ? answer.findPath("error") : answer;
        if (!error.isMissingNode()) {
            throw Refused.ofApi(error.path("reason").asString(), error.toString());
        }
        return answer;
    }

    private JsonNode get(String path) {
        return call("GET", path, "");
    }

    private static String queue(String topic, String group) {
        return "topics/" + topic + "/queueGroups/" + group;
    }

    @Override
    public void createTopic(String topic, int partitions) {
        call("POST", "topics", "{'name':'%s','config':{'partitions':%s}}".formatted(topic, partitions));
    }

    @Override
    public int partitions(String topic) {
        return get("topics/" + topic).at("/topic/config/partitions").asInt();
    }

    @Override
    public List<String> topics() {
        return get("topics").path("topics").findValuesAsString("name");
    }

    @Override
    public void growTopic(String topic, int partitions) {
        call("PATCH", "topics/" + topic + "?moveKeys=true", "{'partitions':%s}".formatted(partitions));
    }

    @Override
    public void retainFor(String topic, Duration time) {
        call("PATCH", "topics/" + topic, "{'retainFor':'%ss'}".formatted(time.toSeconds()));
    }

    @Override
    public void trim(String topic, long beforeOffset) {
        call("POST", "topics/" + topic + "/partitions/0:trim", "{'beforeOffset':%s}".formatted(beforeOffset));
    }

    @Override
    public void deleteTopic(String topic) {
        call("DELETE", "topics/" + topic, "");
    }

    @Override
    public void publish(String topic, String value) {
        call("POST", "topics/" + topic + "/records", "{'records':[{'value':'%s'}]}".formatted(value));
    }

    @Override
    public List<String> read(String topic) {
        return get("topics/" + topic + "/partitions/0/records?start.offset=0").findValuesAsString("value");
    }

    @Override
    public void publishMessage(String subject, String value) {
        call("POST", "messages", "{'records':[{'subject':'%s','value':'%s'}]}".formatted(subject, value));
    }

    @Override
    public Stream<String> subscribe(String filter) {
        HttpResponse<Stream<String>> response =
                send("GET", "/v1/messages?from=earliest&subjects=" + filter, "", BodyHandlers.ofLines());
        if (response.statusCode() != 200) {
            response.body().forEach(problem -> unlessProblem(parse(problem)));
        }
        return response.body()
                .filter(line -> line.startsWith("data: "))
                .map(line -> unlessProblem(parse(line.substring("data: ".length()))))
                .filter(data -> data.has("record"))
                .map(message -> message.at("/record/value").asString());
    }

    private static JsonNode unlessProblem(JsonNode data) {
        if (data.has("reason")) {
            throw Refused.ofApi(data.get("reason").asString(), data.toString());
        }
        return data;
    }

    @Override
    public long endOffset(String topic) {
        return call("POST", "offsets:lookup", "{'partitions':[{'topic':'%s'}],'at':{'latest':true}}".formatted(topic))
                .at("/offsets/0/offset")
                .asLong();
    }

    @Override
    public Member join(String group, String topic) {
        JsonNode joined = call(
                "POST",
                "consumerGroups/" + group + ":heartbeat",
                "{'memberId':'member','join':true,'topics':['%s']}".formatted(topic));
        if (joined.path("assigned").isEmpty()) {
            throw Refused.notAssigned();
        }
        return new Member(
                group, topic, "member", joined.findPath("ownershipEpoch").asLong());
    }

    @Override
    public void commit(Member member, long offset) {
        call(
                "POST",
                "consumerGroups/" + member.group() + ":commitOffsets",
                "{'memberId':'%s','offsets':[{'ownership':{'partition':{'topic':'%s'},'ownershipEpoch':%s},'offset':%s}]}"
                        .formatted(member.id(), member.topic(), member.epoch(), offset));
    }

    @Override
    public long committed(String group, String topic) {
        return get("consumerGroups/" + group).at("/partitions/0/committed").asLong();
    }

    @Override
    public void deleteGroup(String group) {
        call("DELETE", "consumerGroups/" + group, "");
    }

    @Override
    public List<String> lease(String topic, String group) {
        return call("POST", queue(topic, group) + ":poll", "{'member':'member','recordsMax':10,'wait':'20s'}")
                .findValuesAsString("value");
    }

    @Override
    public long floor(String topic, String group) {
        return get(queue(topic, group)).at("/partitions/0/floor").asLong();
    }

    @Override
    public void seekQueue(String topic, String group, long offset) {
        call("POST", queue(topic, group) + ":seek", "{'to':{'offset':%s}}".formatted(offset));
    }

    @Override
    public void deleteQueue(String topic, String group) {
        call("DELETE", queue(topic, group), "");
    }

    @Override
    public Transaction openTransactionalId(String id) {
        JsonNode opened = call("POST", "transactions/" + id + ":open", "{'timeout':'900s'}")
                .get("transaction");
        return new Transaction(
                id, opened.path("producerId").asLong(), opened.path("epoch").asInt());
    }

    private static String field(Transaction transaction) {
        return "'transaction':{'id':'%s','producerId':'%s','epoch':%s}"
                .formatted(transaction.id(), transaction.producerId(), transaction.epoch());
    }

    @Override
    public void publishIn(Transaction transaction, String topic, String value) {
        call(
                "POST",
                "topics/" + topic + "/records",
                "{%s,'records':[{'value':'%s'}]}".formatted(field(transaction), value));
    }

    @Override
    public void commitTransaction(Transaction transaction) {
        call("POST", "transactions/" + transaction.id() + ":commit", "{" + field(transaction) + "}");
    }

    @Override
    public void abortTransaction(Transaction transaction) {
        call("POST", "transactions/" + transaction.id() + ":abort", "{" + field(transaction) + "}");
    }

    @Override
    public boolean hasOpenTransaction(String id) {
        return get("transactions/" + id).at("/transaction/state").asString().endsWith("OPEN");
    }

    @Override
    public void setPassword(String user, String password) {
        call("PATCH", "users/" + user, "{'password':'%s'}".formatted(password));
    }

    @Override
    public void limitPublishRate(String user, long bytesPerSecond) {
        call("PATCH", "users/" + user, "{'limits':{'publishBytesPerSecond':%s}}".formatted(bytesPerSecond));
    }

    @Override
    public void grantConsume(String user, String topic) {
        call("POST", "permissions:grant", consume(user, topic));
    }

    @Override
    public void revokeConsume(String user, String topic) {
        call("POST", "permissions:revoke", consume(user, topic));
    }

    private static String consume(String user, String topic) {
        return "{'permissions':[{'grantee':'%s','action':'CONSUME','resourceType':'TOPIC','resource':'%s'}]}"
                .formatted(user, topic);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
