package io.holdfast.protocols.jms;

import java.lang.reflect.Field;

/**
 * A private field of protonj2 or of ActiveMQ's client. A gateway resolves its fields when the node starts, so that another version of the
 * library stops the start, and not the first client.
 */
public final class LibraryField {
    private final Field field;

    public LibraryField(Class<?> owner, String name) {
        try {
            field = owner.getDeclaredField(name);
            field.setAccessible(true);
        } catch (NoSuchFieldException e) {
            throw new LinkageError("use the jars of this release: " + owner.getName() + " has no field " + name, e);
        }
    }

    public Object get(Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read " + field, e);
        }
    }

    public void set(Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new LinkageError("start Java with --enable-final-field-mutation=ALL-UNNAMED", e);
        }
    }
}
