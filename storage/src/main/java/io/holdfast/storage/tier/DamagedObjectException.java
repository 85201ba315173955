package io.holdfast.storage.tier;

import java.io.IOException;

/** An object is missing, or does not have the bytes that were written. The message names it. The local replica is intact. */
public final class DamagedObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedObjectException(ObjectStore store, String name, String what) {
        super("object " + store + name + " " + what);
    }
}
