package io.holdfast.protocols.mqtt.wire;

import com.google.common.collect.Lists;
import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.mqtt.session.ClientSession;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.protocols.mqtt.wire.SentProperties.Place;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Handles SUBSCRIBE and UNSUBSCRIBE of one MQTT client. Its later requests of other types wait for them. On the event loop. */
final class SubscribeHandler {
    static final int FILTERS_MAX = 100_000;

    private static final int RESERVED_OPTIONS = 0xC0;
    private static final int RESERVED_OPTIONS_BEFORE_V5 = 0xFC;

    private final MqttContext context;
    private final boolean isBridge;
    private final FilterBatches<ClientSubscription, Runnable> subscribing;
    private final FilterBatches<String, Boolean> unsubscribing;

    SubscribeHandler(MqttContext context, boolean isBridge) {
        this.context = context;
        this.isBridge = isBridge;
        subscribing = new FilterBatches<>(context, context.session::subscribe);
        unsubscribing = new FilterBatches<>(context, context.session::unsubscribe);
    }

    /** Completes when a packet of this type can be handled. */
    CompletableFuture<Void> turnOf(int type) {
        if (type == MqttMessageType.SUBSCRIBE.value()) {
            return unsubscribing.answered();
        }
        return type == MqttMessageType.UNSUBSCRIBE.value()
                        || unsubscribing.answered().isDone()
                ? subscribing.answered()
                : unsubscribing.answered();
    }

    /** @param bytes of the whole packet */
    void subscribe(MqttSubscribeMessage packet, ByteBuf bytes) {
        List<MqttTopicSubscription> asked = packet.payload().topicSubscriptions();
        checkCount(asked.size());
        checkReservedOptions(asked, bytes);
        int id = (int) Place.SUBSCRIBE
                .read(packet.idAndPropertiesVariableHeader().properties())
                .positive(MqttProperties.SUBSCRIPTION_IDENTIFIER, 0);
        // The parsed filters of a large packet would take many times its size, so each batch parses its own again.
        asked.forEach(one -> MqttTopicNames.subscription(one, id, isBridge));
        List<ClientSubscription> subscriptions =
                Lists.transform(asked, one -> MqttTopicNames.subscription(one, id, isBridge));
        int packetId = packet.variableHeader().messageId();
        subscribing.add(subscriptions, results -> subscribed(packetId, subscriptions, results));
    }

    private static void checkCount(int filters) {
        if (filters == 0) {
            throw MqttError.malformed("send at least one topic filter");
        }
        if (filters > FILTERS_MAX) {
            throw new MqttError(
                    ReasonCode.QUOTA_EXCEEDED, "send at most " + FILTERS_MAX + " topic filters in a packet");
        }
    }

    /** The decoder drops these bits. The packet ends with its filters, each after its length and before its options. */
    private void checkReservedOptions(List<MqttTopicSubscription> asked, ByteBuf bytes) {
        int reserved = context.replies.isV5() ? RESERVED_OPTIONS : RESERVED_OPTIONS_BEFORE_V5;
        int options = bytes.writerIndex() - 1;
        for (int i = asked.size() - 1; i >= 0; i--) {
            if ((bytes.getByte(options) & reserved) != 0) {
                throw MqttError.malformed("the options of a subscription have reserved bits");
            }
            options -= 1 + ByteBufUtil.utf8Bytes(asked.get(i).topicFilter()) + Short.BYTES;
        }
    }

    private void subscribed(int packetId, List<ClientSubscription> asked, List<CompletableFuture<Runnable>> results) {
        List<Integer> codes = new ArrayList<>();
        List<Runnable> sendRetained = new ArrayList<>();
        String problem = null;
        for (int i = 0; i < results.size(); i++) {
            Refusal refusal = MqttReplyQueue.refusal(results.get(i));
            if (refusal == null) {
                codes.add(ClientSession.granted(asked.get(i)).level());
                sendRetained.add(results.get(i).join());
                continue;
            }
            ReasonCode code = ReasonCode.ofAnswer(refusal);
            if (code == null) {
                context.failInsteadOfAnswer(refusal);
                return;
            }
            codes.add(code.value);
            problem = refusal.message();
        }
        context.send(context.replies.subscribed(packetId, codes, problem));
        if (!context.isEnding()) {
            sendRetained.forEach(Runnable::run);
        }
    }

    void unsubscribe(MqttUnsubscribeMessage packet) {
        List<String> names = packet.payload().topics();
        checkCount(names.size());
        Place.UNSUBSCRIBE.read(packet.idAndPropertiesVariableHeader().properties());
        names.forEach(MqttTopicNames::filters);
        unsubscribing.add(names, results -> {
            Refusal refusal = results.stream()
                    .map(MqttReplyQueue::refusal)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
            if (refusal != null) {
                context.failInsteadOfAnswer(refusal);
                return;
            }
            List<ReasonCode> codes = results.stream()
                    .map(CompletableFuture::join)
                    .map(existed -> existed ? ReasonCode.SUCCESS : ReasonCode.NO_SUBSCRIPTION_EXISTED)
                    .toList();
            context.send(context.replies.unsubscribed(packet.variableHeader().messageId(), codes));
        });
    }
}
