package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.chaos.workload.RocketMqSocket.Request;
import io.holdfast.chaos.workload.RocketMqSocket.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Logins and tenants of RocketMQ. */
class TenantRocketMqIT extends TenantConnections {
    private final SecuredClients secured = new SecuredClients(cluster, tls());

    @Test
    void shouldDemandTlsAndAKey() throws IOException {
        RocketMqSocket plain = keep(new RocketMqSocket(cluster.rocketMqAddress(NODE), RunningCluster.PATIENCE));
        Request send = Request.send("shop%a", 0, "x");
        String key = client.security().createApiKey(SHOP, "for a test", null).secret();

        assertThatThrownBy(() -> plain.ask(send.with("AccessKey", key)).confirmed())
                .isInstanceOf(IOException.class);
        for (String wrong : List.of("", "wrong")) {
            assertThat(keep(secured.rocketMq(wrong)).ask(send).code()).isEqualTo(ResponseCode.NO_PERMISSION);
        }
    }

    @Test
    void shouldKeepTopicsAndGroupsApart() throws IOException {
        RocketMqSocket bank = keep(secured.rocketMq(client, BANK));
        RocketMqSocket shop = keep(secured.rocketMq(client, SHOP).asVersion5());
        bank.publish("bank%jobs", 0, "first");
        bank.ask(Request.heartbeat("teller", "bank%jobs", "bank%g")).confirmed();
        bank.ask(Request.commit("bank%jobs", "bank%g", 0, 1)).confirmed();
        bank.ask(sendBack("bank%jobs", "bank%g")).confirmed();
        shop.publish("shop%jobs", 0, "own".repeat(100_000)); // its key must count before the body arrives

        SoftAssertions each = new SoftAssertions();
        for (List<Request> requests : List.of(
                ofTopic("bank%jobs"),
                ofTopic("bank%absent"),
                ofGroup("bank%jobs", "shop%g"),
                ofGroup("bank%absent", "shop%g"),
                ofGroup("shop%jobs", "bank%g"),
                ofGroup("shop%jobs", "bank%absent"),
                ofGroup("%RETRY%bank%g", "shop%g"),
                ofGroup("%DLQ%bank%g", "shop%g"),
                List.of(
                        Request.send("%RETRY%bank%g", 0, "foreign"),
                        Request.send("%DLQ%bank%g", 0, "foreign"),
                        Request.heartbeat("clerk", "shop%jobs", "bank%g"),
                        members()))) {
            for (Request request : requests) {
                Response response = shop.ask(request);
                each.assertThat(response.code()).as("%s: %s", request, response).isEqualTo(ResponseCode.NO_PERMISSION);
            }
        }
        each.assertAll();

        assertThat(shop.ask(new Request(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, Map.of(), ""))
                        .body())
                .contains("shop%jobs")
                .doesNotContain(BANK);
        assertThat(bank.ask(members()).body()).contains("teller").doesNotContain("clerk");
        assertThat(bank.committed("bank%jobs", "bank%g", 0)).isOne();
        assertThat(bank.pull("bank%jobs", "bank%g", 0, 0, Duration.ZERO).bodies())
                .containsExactly("first");
        assertThat(bank.pull("%DLQ%bank%g", "bank%g", 0, 0, RunningCluster.PATIENCE)
                        .bodies())
                .containsExactly("first");
    }

    /** Such a client would take the error for "no offset", and skip the group's backlog once it has the permission. */
    @Test
    void shouldNotAnswerTheDeniedOffsetQueryOfVersion4() throws IOException {
        RocketMqSocket shop = keep(secured.rocketMq(client, SHOP));
        shop.publish("shop%backlog", 0, "waiting");

        shop.write(Request.committed("shop%backlog", "bank%g", 0));

        assertThat(shop.ask(Request.send("shop%backlog", 0, "next")).code()).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    void shouldKeepRetriesApartInAGroupThatTenantsShare() throws IOException {
        RocketMqSocket bank = keep(secured.rocketMq(client, BANK));
        RocketMqSocket shop = keep(secured.rocketMq(client, SHOP));
        for (String tenant : List.of(SHOP, BANK)) {
            administer("holdfast permission grant " + tenant + " consume --group common");
        }
        Request foreign = Request.send("%RETRY%common", 0, "foreign");
        assertThat(shop.ask(foreign).code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        shop.ask(foreign.with("properties", "RETRY_TOPIC\1shop%jobs\2")).confirmed();
        bank.ask(Request.send("%RETRY%common", 0, "own").with("properties", "RETRY_TOPIC\1bank%jobs\2"))
                .confirmed();

        for (Request request : List.of(
                Request.pull("%RETRY%common", "common", 0, 1, Duration.ZERO),
                sendBack("%RETRY%common", "shop%g").with("offset", 1))) {
            assertThat(shop.ask(request).code()).as("%s", request).isEqualTo(ResponseCode.NO_PERMISSION);
        }
        bank.ask(Request.heartbeat("teller", "bank%jobs", "common")).confirmed();
        assertThat(bank.pull("%RETRY%common", "common", 0, 0, Duration.ZERO).bodies())
                .containsExactly("own");
        assertThat(shop.ask(Request.commit("%RETRY%common", "common", 0, 2)).code())
                .isEqualTo(ResponseCode.NO_PERMISSION);
    }

    private static List<Request> ofTopic(String topic) {
        Map<String, ?> fields = Map.of(
                "topic", topic, "queueId", 0, "timestamp", 0, "readQueueNums", 8, "writeQueueNums", 8, "perm", 6);
        return List.of(
                Request.send(topic, 0, "foreign"),
                new Request(RequestCode.GET_ROUTEINFO_BY_TOPIC, fields, ""),
                new Request(RequestCode.GET_MIN_OFFSET, fields, ""),
                new Request(RequestCode.GET_MAX_OFFSET, fields, ""),
                new Request(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, fields, ""),
                new Request(RequestCode.UPDATE_AND_CREATE_TOPIC, fields, ""),
                new Request(RequestCode.DELETE_TOPIC_IN_BROKER, fields, ""));
    }

    private static List<Request> ofGroup(String topic, String group) {
        String lock = """
                {"consumerGroup":"%s","clientId":"clerk","mqSet":[{"topic":"%s","brokerName":"holdfast-a","queueId":0}]}""".formatted(group, topic);
        return List.of(
                Request.pull(topic, group, 0, 0, Duration.ZERO),
                Request.committed(topic, group, 0),
                Request.commit(topic, group, 0, 0),
                sendBack(topic, group),
                new Request(RequestCode.LOCK_BATCH_MQ, Map.of(), lock),
                new Request(RequestCode.UNLOCK_BATCH_MQ, Map.of(), lock));
    }

    /** Makes the first message of the first queue a dead letter. */
    private static Request sendBack(String topic, String group) {
        return new Request(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                Map.of("originTopic", topic, "group", group, "offset", 0, "delayLevel", -1),
                "");
    }

    private static Request members() {
        return new Request(RequestCode.GET_CONSUMER_LIST_BY_GROUP, Map.of("consumerGroup", "bank%g"), "");
    }

    @Test
    void shouldNotDecideAHalfMessageOfAnotherTenant() throws IOException {
        RocketMqSocket bank = keep(secured.rocketMq(client, BANK));
        Response receipt = bank.ask(
                        Request.send("bank%halves", 0, "half").with("properties", "TRAN_MSG\1true\2UNIQ_KEY\1id\2"))
                .confirmed();
        Request decision = new Request(
                RequestCode.END_TRANSACTION,
                Map.of(
                        "msgId", "id",
                        "commitLogOffset",
                                MessageDecoder.decodeMessageId(
                                                receipt.fields().get("msgId").asString())
                                        .getOffset(),
                        "tranStateTableOffset",
                                receipt.fields().get("queueOffset").asString()),
                "");

        assertThat(keep(secured.rocketMq(client, SHOP))
                        .ask(decision.with("commitOrRollback", MessageSysFlag.TRANSACTION_ROLLBACK_TYPE))
                        .code())
                .isIn(ResponseCode.NO_PERMISSION, ResponseCode.TOPIC_NOT_EXIST);

        bank.ask(decision.with("commitOrRollback", MessageSysFlag.TRANSACTION_COMMIT_TYPE))
                .confirmed();
        assertThat(bank.pull(
                                "bank%halves",
                                "bank%g", receipt.fields().get("queueId").asInt(), 0, RunningCluster.PATIENCE)
                        .bodies())
                .containsExactly("half");
    }
}
