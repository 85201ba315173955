package io.holdfast.node.response;

import org.jspecify.annotations.Nullable;

/** The memory of one response, from before its records are read until the socket has taken it. Any thread. */
public final class Reservation implements AutoCloseable {
    private final ResponseRecipient recipient;
    private final ResponseBudget budget;

    // Changed under the lock of the budget.
    private volatile SizeClass.@Nullable Account account;
    private volatile long bytes;
    private @Nullable ResponseProgress transfer;

    private volatile boolean isClosed;

    Reservation(ResponseRecipient recipient) {
        this.recipient = recipient;
        this.budget = recipient.budget;
    }

    /** Under the lock of the budget. The share has granted the bytes. */
    Reservation(ResponseRecipient recipient, SizeClass.Account account, long bytes) {
        this(recipient);
        this.account = account;
        add(account, bytes);
    }

    public ResponseRecipient recipient() {
        return recipient;
    }

    public long bytes() {
        return bytes;
    }

    /** Sets the size that the response really has. It stays in the class that has granted it, so that this class grants less. */
    public void resize(long newBytes) {
        synchronized (budget) {
            SizeClass.Account in = account == null ? budget.classOf(newBytes).account(recipient) : account;
            account = in;
            long more = (isClosed ? 0 : newBytes) - bytes;
            add(in, more);
            budget.changed(more);
        }
    }

    /** Grows to at least this size, if a new reservation of the size would not have to wait. Only before {@link #sending}. */
    public boolean tryGrow(long newBytes) {
        if (newBytes <= bytes) {
            return true;
        }
        Reservation larger = recipient.tryReserve(newBytes, newBytes);
        if (larger != null) {
            replaceBy(larger);
        }
        return larger != null;
    }

    /** Frees its own memory, and takes over that of another reservation. Only before {@link #sending}. */
    public void replaceBy(Reservation other) {
        synchronized (budget) {
            SizeClass.Account in = other.account;
            long moved = other.bytes;
            resize(0);
            if (in != null && !isClosed) {
                other.add(in, -moved);
                account = in;
                add(in, moved);
            }
            other.close();
        }
    }

    /** Moves bytes to a new reservation. What this one lacks is counted in addition. */
    public Reservation split(long partBytes, ResponseRecipient to) {
        synchronized (budget) {
            SizeClass.Account in = account;
            if (in == null) {
                return to.count(partBytes);
            }
            long moved = Math.min(bytes, partBytes);
            add(in, -moved);
            Reservation part = new Reservation(to, in.sizeClass().account(to), moved);
            part.resize(partBytes);
            return part;
        }
    }

    /** Says that the response waits only for its client, who is evicted if it does not read while others need the memory. */
    public void sending(ResponseSink sink) {
        synchronized (budget) {
            SizeClass.Account in = account;
            if (in != null && transfer == null && !isClosed) {
                transfer = budget.began(this, in.sizeClass(), sink);
            }
        }
    }

    /** It no longer counts for its owner, whose other connections would have to wait behind all other owners until it is sent. */
    void detachFromOwner() {
        synchronized (budget) {
            SizeClass.Account in = account;
            if (in != null) {
                SizeClass.Account detached = new SizeClass.Account(in.sizeClass(), "", in.isDemoted());
                in.sizeClass().add(in, -bytes);
                in.sizeClass().add(detached, bytes);
                account = detached;
            }
        }
    }

    /** Frees the memory. Later calls of any method hold none. */
    @Override
    public void close() {
        isClosed = true;
        if (account == null) {
            return; // without the lock: resize() sets the account before it reads the flag
        }
        synchronized (budget) {
            if (transfer != null) {
                budget.ended(transfer);
                transfer = null;
            }
            resize(0);
        }
    }

    private void add(SizeClass.Account in, long more) {
        long sum = bytes + more;
        bytes = sum;
        recipient.heldBytes += more;
        in.sizeClass().add(in, more);
    }
}
