package io.holdfast.node;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

/** Netty puts a hardware address into the ids of its channels, and warns if the machine has none. Random bytes serve as well. */
public final class NettyMachineId {
    private static final String PROPERTY = "io.netty.machineId";

    private NettyMachineId() {}

    /** Call it before the first channel is created. */
    public static void setUnlessGiven() {
        byte[] address = new byte[Long.BYTES];
        ThreadLocalRandom.current().nextBytes(address);
        System.getProperties().putIfAbsent(PROPERTY, HexFormat.ofDelimiter(":").formatHex(address));
    }
}
