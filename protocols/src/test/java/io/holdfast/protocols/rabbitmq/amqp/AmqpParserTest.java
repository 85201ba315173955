package io.holdfast.protocols.rabbitmq.amqp;

import static io.holdfast.protocols.rabbitmq.amqp.ClientFrames.frame;
import static io.holdfast.protocols.rabbitmq.amqp.ClientFrames.header;
import static io.holdfast.protocols.rabbitmq.amqp.ClientFrames.join;
import static io.holdfast.protocols.rabbitmq.amqp.ClientFrames.method;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.impl.AMQImpl;
import io.holdfast.build.Seeds;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.TypedValue;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AmqpParserTest {
    private static final long SEED = Seeds.first();
    private static final int ROUNDS = Seeds.count(200);
    private static final AMQP.Basic.Publish PUBLISH = new AMQP.Basic.Publish.Builder().build();
    private static final AMQP.BasicProperties PLAIN = new AMQP.BasicProperties();

    private final Random random = new Random(SEED);

    private static String errorOf(byte[]... frames) {
        return ParsedCommands.of(join(List.of(frames))).error();
    }

    private static Map<String, TypedValue> table(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return FieldTables.readFields(new WireReader(Unpooled.wrappedBuffer(bytes), 0, bytes.length));
    }

    @Test
    void shouldReadTheFieldsOfEachMethod() {
        for (int round = 0; round < ROUNDS; round++) {
            methods().forEach((method, fields) -> {
                AmqpCommand command =
                        ParsedCommands.of(method(7, method)).commands().get(0);

                assertThat(command.method().label()).isEqualTo(method.protocolMethodName());
                assertThat(command.fields()).as("seed %d", SEED).isEqualTo(fields);
            });
        }
    }

    private Map<Method, MethodFields> methods() {
        boolean a = random.nextBoolean();
        boolean b = random.nextBoolean();
        boolean c = random.nextBoolean();
        boolean d = random.nextBoolean();
        boolean e = random.nextBoolean();
        long tag = random.nextLong();
        Map<String, Object> sent = Map.of("n", tag);
        Map<String, TypedValue> read = Map.of("n", TypedValues.of(tag));
        Verdict refusal = b ? Verdict.REQUEUE : Verdict.REJECT;
        Map<Method, MethodFields> all = new LinkedHashMap<>();
        all.put(
                new AMQImpl.Exchange.Declare(0, "x", "t", a, b, c, d, e, sent),
                new MethodFields.DeclareExchange("x", "t", a, b, c, d, e, read));
        all.put(new AMQImpl.Exchange.Delete(0, "x", a, b), new MethodFields.DeleteExchange("x", a, b));
        all.put(new AMQImpl.Exchange.Bind(0, "d", "s", "k", a, sent), new MethodFields.Bind("d", "s", "k", a, read));
        all.put(new AMQImpl.Exchange.Unbind(0, "d", "s", "k", a, sent), new MethodFields.Bind("d", "s", "k", a, read));
        all.put(
                new AMQImpl.Queue.Declare(0, "q", a, b, c, d, e, sent),
                new MethodFields.DeclareQueue("q", a, b, c, d, e, read));
        all.put(new AMQImpl.Queue.Bind(0, "q", "x", "k", a, sent), new MethodFields.Bind("q", "x", "k", a, read));
        all.put(new AMQImpl.Queue.Unbind(0, "q", "x", "k", sent), new MethodFields.Bind("q", "x", "k", false, read));
        all.put(new AMQImpl.Queue.Purge(0, "q", a), new MethodFields.Purge("q", a));
        all.put(new AMQImpl.Queue.Delete(0, "q", a, b, c), new MethodFields.DeleteQueue("q", a, b, c));
        all.put(new AMQImpl.Basic.Qos(1, 65_535, a), new MethodFields.Qos(1, 65_535, a));
        all.put(
                new AMQImpl.Basic.Consume(0, "q", "c", a, b, c, d, sent),
                new MethodFields.Consume("q", "c", b, c, d, read));
        all.put(new AMQImpl.Basic.Cancel("c", a), new MethodFields.Cancel("c", a));
        all.put(new AMQImpl.Basic.Get(0, "q", a), new MethodFields.Get("q", a));
        all.put(new AMQImpl.Basic.Ack(tag, a), new MethodFields.Settle(tag, a, Verdict.ACCEPT));
        all.put(new AMQImpl.Basic.Reject(tag, b), new MethodFields.Settle(tag, false, refusal));
        all.put(new AMQImpl.Basic.Nack(tag, a, b), new MethodFields.Settle(tag, a, refusal));
        all.put(new AMQImpl.Basic.Recover(a), new MethodFields.Recover(a));
        all.put(new AMQImpl.Confirm.Select(a), new MethodFields.SelectConfirms(a));
        all.put(new AMQImpl.Tx.Rollback(), MethodFields.None.NONE);
        return all;
    }

    @Test
    void shouldGiveBackEachMessageWhoseFramesAreMixedWithThoseOfOtherChannels() {
        for (int round = 0; round < ROUNDS; round++) {
            Map<Integer, AMQP.BasicProperties> properties = new HashMap<>();
            Map<Integer, byte[]> bodies = new HashMap<>();
            List<Deque<byte[]>> channels = new ArrayList<>();
            for (int channel = 1; channel <= 3; channel++) {
                properties.put(channel, properties());
                bodies.put(channel, bytes(random.nextInt(3) * random.nextInt(1_000)));
                channels.add(new ArrayDeque<>(ClientFrames.publish(
                        channel, PUBLISH, properties.get(channel), bodies.get(channel), 1 + random.nextInt(1_000))));
            }

            ParsedCommands parsed = ParsedCommands.of(mix(channels), () -> 1 + random.nextInt(300));

            assertThat(parsed.commands()).as("seed %d", SEED).hasSize(3);
            for (AmqpCommand command : parsed.commands()) {
                BrokerMessage message = command.as(MethodFields.Publish.class).message();
                byte[] body = bodies.get(command.channel());
                assertThat(message.body().toByteArray()).isEqualTo(body);
                assertThat(ContentHeader.write(new AmqpFrameWriter().frame(AmqpFrames.HEADER, 1), message)
                                .end()
                                .toBytes())
                        .as("seed %d", SEED)
                        .isEqualTo(header(1, properties.get(command.channel()), body.length));
            }
        }
    }

    private byte[] mix(List<Deque<byte[]>> channels) {
        List<byte[]> frames = new ArrayList<>();
        while (!channels.isEmpty()) {
            frames.add(channels.get(random.nextInt(channels.size())).remove());
            channels.removeIf(Deque::isEmpty);
        }
        return join(frames);
    }

    private AMQP.BasicProperties properties() {
        Supplier<String> text = () -> maybe("é" + random.nextInt());
        return new AMQP.BasicProperties(
                text.get(),
                text.get(),
                fields(0),
                maybe(random.nextInt(256)),
                maybe(random.nextInt(256)),
                text.get(),
                text.get(),
                text.get(),
                text.get(),
                maybe(new Date(1_000L * random.nextInt())),
                text.get(),
                text.get(),
                text.get(),
                text.get());
    }

    private <T> T maybe(T value) {
        return random.nextBoolean() ? value : null;
    }

    private Map<String, Object> fields(int depth) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = random.nextInt(5 - depth); i > 0; i--) {
            fields.put("ü" + random.nextInt(100), value(depth));
        }
        return fields;
    }

    private Object value(int depth) {
        return switch (random.nextInt(depth < 3 ? 14 : 12)) {
            case 0 -> "text " + random.nextInt();
            case 1 -> bytes(random.nextInt(9));
            case 2 -> random.nextBoolean();
            case 3 -> (byte) random.nextInt();
            case 4 -> (short) random.nextInt();
            case 5 -> random.nextInt();
            case 6 -> random.nextLong();
            case 7 -> random.nextFloat();
            case 8 -> random.nextDouble();
            case 9 -> BigDecimal.valueOf(random.nextInt(), random.nextInt(256));
            case 10 -> new Date(1_000L * random.nextInt());
            case 11 -> null;
            case 12 -> fields(depth + 1);
            default -> new ArrayList<>(fields(depth + 1).values());
        };
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void shouldAnswerDamagedFramesWithCommandsOrAnError() {
        for (int round = 0; round < ROUNDS; round++) {
            List<byte[]> frames = ClientFrames.publish(1, PUBLISH, properties(), bytes(20), 15);
            methods().keySet().forEach(method -> frames.add(method(2, method)));
            byte[] input = join(frames);
            for (int i = random.nextInt(3); i >= 0; i--) {
                input[random.nextInt(random.nextBoolean() ? 100 : input.length)] = (byte) random.nextInt();
            }

            AmqpParserFuzzer.fuzzerTestOneInput(input);
        }
    }

    @Test
    void shouldKeepTheTypesThatTheJavaClientCannotSend() {
        Map<String, TypedValue> unsigned = table("016142ff" + "016275ffff" + "016369ffffffff");

        assertThat(unsigned.values()).map(TypedValues::integer).containsExactly(255L, 65_535L, 4_294_967_295L);
        assertThat(FieldTables.write(new AmqpFrameWriter(), unsigned).toBytes())
                .asHexString()
                .isEqualToIgnoringCase("00000010016142ff016275ffff016369ffffffff");
        assertThat(table("016155fffe" + "01624cfffffffffffffffd").values())
                .map(TypedValues::integer)
                .containsExactly(-2L, -3L);
    }

    @Test
    void shouldWriteWhatOtherProtocolsStoreSoThatClientsCanReadIt() throws IOException {
        MessageProperties properties = new MessageProperties.Builder()
                .set(MessageProperty.PRIORITY, "high")
                .set(MessageProperty.TYPE, "é".repeat(200))
                .build();
        TypedValue huge = TypedValue.newBuilder().setDecimal("1e999999999").build();
        BrokerMessage message = new BrokerMessage("", "", properties, Map.of("€".repeat(90), huge), ByteString.EMPTY);

        byte[] frame = ContentHeader.write(new AmqpFrameWriter().frame(AmqpFrames.HEADER, 1), message)
                .end()
                .toBytes();

        AMQP.BasicProperties read = (AMQP.BasicProperties)
                AMQImpl.readContentHeaderFrom(ClientFrames.split(frame).get(0).getInputStream());
        assertThat(read.getPriority()).isNull();
        assertThat(read.getType()).isEqualTo("é".repeat(127));
        assertThat(read.getHeaders().get("€".repeat(85))).hasToString("1e999999999");
    }

    @Test
    void shouldRefuseFramesThatAreWrongOrOutOfPlace() {
        byte[] publish = method(1, PUBLISH);
        byte[] unended = publish.clone();
        unended[unended.length - 1] = 0;

        assertThat(errorOf(unended)).isEqualTo("FRAME_ERROR - invalid_frame_end_marker");
        assertThat(errorOf(HexFormat.of().parseHex("010001ffffffff"))).startsWith("FRAME_ERROR - frame_too_large");
        assertThat(errorOf(frame(9, 0, new byte[0]))).startsWith("FRAME_ERROR - type 9");
        assertThat(errorOf(frame(AmqpFrames.HEARTBEAT, 1, new byte[0]))).startsWith("UNEXPECTED_FRAME");
        assertThat(errorOf(frame(AmqpFrames.METHOD, 1, new byte[] {0, 60, 0, 99})))
                .startsWith("COMMAND_INVALID");
        assertThat(errorOf(frame(AmqpFrames.METHOD, 1, new byte[] {0, 60, 0, 30, 1, -1, 0})))
                .isEqualTo("FRAME_ERROR - Malformed UTF-8 in shortstr");
        assertThat(errorOf(header(1, PLAIN, 0))).startsWith("UNEXPECTED_FRAME - expected method frame");
        assertThat(errorOf(publish, publish)).startsWith("UNEXPECTED_FRAME - expected content header");
        assertThat(errorOf(publish, header(1, PLAIN, 1), publish))
                .startsWith("UNEXPECTED_FRAME - expected content body");
        assertThat(errorOf(publish, header(1, PLAIN, 1), frame(AmqpFrames.BODY, 1, new byte[2])))
                .startsWith("FRAME_ERROR - the body is larger");
    }

    @Test
    void shouldRefuseTablesThatAreTooDeepOrHaveTooManyValues() {
        Object deep = "bottom";
        for (int depth = 1; depth < TypedValues.DEPTH_MAX; depth++) {
            deep = List.of(deep);
        }

        assertThat(errorOfArgument(deep)).isEmpty();
        assertThat(errorOfArgument(List.of(deep))).endsWith("more than 24 levels deep");
        assertThat(errorOfArgument(Collections.nCopies(FieldTables.VALUES_MAX, true)))
                .endsWith("more than 10000 values");
    }

    private static String errorOfArgument(Object value) {
        return errorOf(method(
                1,
                new AMQP.Queue.Declare.Builder().arguments(Map.of("a", value)).build()));
    }

    @Test
    void shouldSkipABodyThatIsTooLargeAndReadOn() {
        int size = ParsedCommands.BODY_BYTES_MAX + 1;
        List<byte[]> frames = ClientFrames.publish(1, PUBLISH, PLAIN, new byte[size], 4_000);
        frames.add(method(1, new AMQImpl.Tx.Select()));

        assertThat(ParsedCommands.of(join(frames)).commands())
                .map(AmqpCommand::fields)
                .containsExactly(new MethodFields.TooLarge(size, size - 1), MethodFields.None.NONE);
    }

    @Test
    void shouldLimitTheMemoryOfIncompleteMessagesAndFreeThatOfCompleteOnes() {
        List<byte[]> complete = new ArrayList<>();
        List<byte[]> incomplete = new ArrayList<>();
        for (int channel = 1; channel <= 60; channel++) {
            List<byte[]> frames = ClientFrames.publish(channel, PUBLISH, PLAIN, new byte[9_000], 8_000);
            complete.addAll(frames);
            incomplete.addAll(frames.subList(0, 3));
        }

        assertThat(ParsedCommands.of(join(complete)).messages()).hasSize(60);
        assertThat(ParsedCommands.of(join(incomplete)).error()).startsWith("RESOURCE_ERROR");
    }
}
