package io.holdfast.protocols;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.Consumer;

/** Gives a fuzz target seeded changes of valid inputs. */
public final class DamagedInputs {
    private static final int ROUNDS = 5_000;

    private DamagedInputs() {}

    public static void feed(long seed, Consumer<byte[]> target, byte[]... valid) {
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            byte[] whole = valid[round % valid.length];
            byte[] input =
                    Arrays.copyOf(whole, random.nextInt(4) > 0 ? whole.length : 1 + random.nextInt(whole.length));
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                input[random.nextInt(input.length)] =
                        random.nextBoolean() ? (byte) random.nextInt() : whole[random.nextInt(whole.length)];
            }
            assertThatCode(() -> target.accept(input))
                    .as(() -> HexFormat.of().formatHex(input))
                    .doesNotThrowAnyException();
        }
    }
}
