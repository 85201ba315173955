package io.holdfast.storage.journal;

/**
 * Arithmetic on CRC-32C checksums, which are remainders of polynomials. The checksum of bytes A and then B is {@code shift(crc(A), length
 * of B) ^ crc(B)}. So the checksum of a range follows from those of its parts, without the bytes.
 */
final class Crc {
    /** Castagnoli's polynomial. The highest bit is the coefficient of x^0. */
    private static final int POLYNOMIAL = 0x82F6_3B78;

    private static final int X_TO_THE_8 = 1 << 23;

    private Crc() {}

    /** What a checksum contributes to that of a longer range, in which so many bytes follow. */
    static int shift(int checksum, long bytes) {
        int result = checksum;
        int power = X_TO_THE_8;
        for (long rest = bytes; rest != 0; rest >>>= 1) {
            if ((rest & 1) != 0) {
                result = multiply(result, power);
            }
            power = multiply(power, power);
        }
        return result;
    }

    private static int multiply(int a, int b) {
        int product = 0;
        int term = b;
        for (int coefficients = a; coefficients != 0; coefficients <<= 1) {
            product ^= coefficients < 0 ? term : 0;
            term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return product;
    }
}
