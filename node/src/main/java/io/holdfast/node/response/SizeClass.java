package io.holdfast.node.response;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.response.MemoryWaiters.Waiter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link ResponseBudget} for responses up to one size, and those who wait for it. The budget guards it.
 *
 * <ul>
 *   <li>Its first half is open to everyone, also to responses of the smaller classes. A reader gets up to a quarter of what is left of it.
 *   <li>In its second half, readers get only what their next record needs.
 *   <li>Its second half is closed to demoted recipients once they hold a quarter: those who read slowly, or hold much.
 *   <li>Its last quarter is closed to an owner who holds the rest. The only response of an owner may reach beyond its end.
 * </ul>
 */
final class SizeClass {

    /** A turn for a crowd can last until an eviction, and the evicted client can then come back as a lone one. So these turns are rare. */
    private static final int TURNS_PER_CROWD = 8;

    final long responseBytesMax;
    private final int eighths;
    private final MemoryShare share;
    private final Map<String, Long> heldByOwner = new HashMap<>();
    /** The account that has had the last turn comes last. */
    private final Map<Account, MemoryWaiters> waiters = new LinkedHashMap<>();

    private long heldBytes;
    private long demotedBytes;
    private long turn;

    /** Under which limits memory is held or awaited. */
    record Account(SizeClass sizeClass, String owner, boolean isDemoted) {
        Account demoted() {
            return new Account(sizeClass, owner, true);
        }
    }

    /** @param eighths its part of the share */
    SizeClass(long responseBytesMax, int eighths, MemoryShare share) {
        this.responseBytesMax = responseBytesMax;
        this.eighths = eighths;
        this.share = share;
    }

    /** Shrinks while other shares use the common memory. */
    long capacity() {
        return Math.min(share.bytesMax(), share.used() + share.available()) / 8 * eighths;
    }

    /** What it holds and can still get. The other classes may hold a part of its capacity. */
    long usableBytes() {
        return Math.min(capacity(), heldBytes + share.available());
    }

    Account account(ResponseRecipient recipient) {
        return new Account(this, recipient.currentOwner(), isDemoted(recipient));
    }

    private boolean isDemoted(ResponseRecipient recipient) {
        return recipient.isSlow || recipient.heldBytes > capacity() / 4;
    }

    /** What its first half has for a reader; 0 if that is too little. */
    long offer(long bytesMin, long bytesMax) {
        long capacity = capacity();
        if (bytesMin > responseBytesMax || heldBytes + bytesMin > capacity / 2 || hasWaiters()) {
            return 0;
        }
        return Math.max(bytesMin, Math.min(Math.min(bytesMax, responseBytesMax), (capacity / 2 - heldBytes) / 4));
    }

    /** Null if the limits forbid it, or if it is the turn of a waiter. */
    @Nullable
    Reservation tryReserve(ResponseRecipient recipient, long bytes) {
        Account account = account(recipient);
        return isWithinLimits(account) && nextAccount() == null ? tryGrant(recipient, account, bytes) : null;
    }

    private boolean isWithinLimits(Account account) {
        long capacity = capacity();
        return heldBytes <= capacity / 2
                || (heldBy(account) < capacity / 4 * 3 && (!account.isDemoted || demotedBytes < capacity / 4));
    }

    private long heldBy(Account account) {
        return heldByOwner.getOrDefault(account.owner, 0L);
    }

    private @Nullable Reservation tryGrant(ResponseRecipient recipient, Account account, long bytes) {
        // The other classes may hold more than the share's guarantee. This one still gets its part of it.
        long guaranteed = share.guaranteedBytes() / 8 * eighths;
        if (heldBytes <= guaranteed / 2 || heldBytes + bytes <= guaranteed) {
            share.take(bytes);
        } else if (heldBytes + (heldBy(account) == 0 ? 0 : bytes) > share.bytesMax() / 8 * eighths
                || !share.tryTake(bytes)) {
            return null;
        }
        return new Reservation(recipient, account, bytes);
    }

    void add(Account account, long bytes) {
        if (bytes != 0) {
            heldBytes += bytes;
            demotedBytes += account.isDemoted ? bytes : 0;
            heldByOwner.merge(account.owner, bytes, (held, more) -> held + more == 0 ? null : held + more);
        }
    }

    void enqueue(Waiter waiter) {
        enqueue(waiter.account(), waiter);
    }

    private void enqueue(Account account, Waiter waiter) {
        waiters.computeIfAbsent(account, first -> new MemoryWaiters()).add(waiter);
    }

    void remove(Waiter waiter) {
        for (Account account : new Account[] {waiter.account(), waiter.account().demoted()}) {
            waiters.computeIfPresent(account, (same, line) -> line.remove(waiter) && line.isEmpty() ? null : line);
        }
    }

    boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    Stream<Waiter> waiters() {
        return waiters.values().stream().flatMap(MemoryWaiters::stream);
    }

    void serve(BiConsumer<Waiter, Reservation> grant) {
        for (var next = nextAccount(); next != null; next = nextAccount()) {
            Account account = next.getKey();
            MemoryWaiters line = next.getValue();
            Waiter waiter = line.next(prefersLone());
            if (!account.isDemoted && isDemoted(waiter.recipient())) {
                remove(waiter);
                enqueue(account.demoted(), waiter);
                continue;
            }
            Reservation granted = tryGrant(waiter.recipient(), account, waiter.bytes());
            if (granted == null) {
                return;
            }
            line.endTurn(waiter, prefersLone());
            turn++;
            waiters.remove(account);
            waiters.put(account, line);
            remove(waiter);
            grant.accept(waiter, granted);
        }
    }

    private boolean prefersLone() {
        return turn % TURNS_PER_CROWD != 0;
    }

    /** The waiters of the owner who holds least. Among equals, lone ones come first, and demoted ones last unless they hold nothing at all. */
    private Map.@Nullable Entry<Account, MemoryWaiters> nextAccount() {
        if (waiters.isEmpty()) {
            return null;
        }
        return waiters.entrySet().stream()
                .filter(line -> isWithinLimits(line.getKey()))
                .min(Map.Entry.<Account, MemoryWaiters>comparingByKey(Comparator.comparingLong(this::heldBy)
                                .thenComparing(account -> account.isDemoted && demotedBytes > 0))
                        .thenComparing(line -> prefersLone() && !line.getValue().hasLone()))
                .orElse(null);
    }
}
