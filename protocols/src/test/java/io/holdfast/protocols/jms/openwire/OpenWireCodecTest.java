package io.holdfast.protocols.jms.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import io.holdfast.protocols.DamagedInputs;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.BrokerInfo;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.openwire.OpenWireFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenWireCodecTest {
    private static final AtomicInteger CREATED = new AtomicInteger();

    public static final class Counted extends Exception {
        public Counted(String message) {
            super(message);
            CREATED.incrementAndGet();
        }
    }

    private static byte[] frame(Object command, boolean isTight) throws IOException {
        OpenWireFormat format = new OpenWireFormat(OpenWireCodec.VERSION_MAX);
        format.setTightEncodingEnabled(isTight);
        return OpenWireCodec.bytes(format.marshal(command)).toByteArray();
    }

    private static Object read(Object command, boolean isTight) throws IOException {
        return new OpenWireCodec(OpenWireCodec.VERSION_MAX, isTight)
                .read(Unpooled.wrappedBuffer(frame(command, isTight)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCreateNoClassThatAClientNames(boolean isTight) throws IOException {
        Counted named = new Counted("named");
        MessageAck ack = new MessageAck();
        ack.setPoisonCause(named);
        ConnectionError error = new ConnectionError();
        error.setException(named);
        int before = CREATED.get();

        assertThat(((MessageAck) read(ack, isTight)).getPoisonCause())
                .isExactlyInstanceOf(Throwable.class)
                .hasMessage("named");
        for (Object command : List.of(error, new ExceptionResponse(named))) {
            assertThatThrownBy(() -> read(command, isTight)).hasMessageContaining("must not send");
        }
        assertThat(CREATED).hasValue(before);
    }

    @Test
    void shouldRefuseNetworksOfBrokersByName() {
        assertThatThrownBy(() -> read(new BrokerInfo(), true)).hasMessageContaining("networks of brokers");
    }

    @Test
    void shouldReadOrRefuseDamagedFrames() throws Exception {
        ActiveMQTextMessage text = new ActiveMQTextMessage();
        text.setText("text");
        ActiveMQMapMessage map = new ActiveMQMapMessage();
        map.setObject("sizes", List.of(1, "two"));
        for (Message message : List.of(text, map)) {
            message.setDestination(new ActiveMQQueue("orders"));
            message.setReplyTo(new ActiveMQQueue("replies"));
            message.setMessageId(new MessageId("ID:a:1:1:1"));
            message.setProperty("price", 10);
            byte[] whole = frame(message, message instanceof ActiveMQTextMessage);

            DamagedInputs.feed(
                    Seeds.first(),
                    OpenWireFuzzer::fuzzerTestOneInput,
                    Arrays.copyOfRange(whole, Integer.BYTES, whole.length));
        }
    }
}
