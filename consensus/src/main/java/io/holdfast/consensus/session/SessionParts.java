package io.holdfast.consensus.session;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.internal.v1.SubscriptionPage;
import io.holdfast.v1.SessionSubscription;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Converts the parts of an MQTT session's row that the table keeps as bytes. Each method throws a {@link Refusal} if they are not valid. */
public final class SessionParts {
    /** Of the subscriptions of a page, before they are compressed. */
    public static final int PAGE_BYTES_MAX = 4 << 20;

    private SessionParts() {}

    /** Those of all pages. */
    public static StoredSubscriptions subscriptions(SessionRow row) {
        StoredSubscriptions.Builder all = StoredSubscriptions.newBuilder();
        pages(row).values().forEach(all::mergeFrom);
        return all.build();
    }

    /** The subscriptions by the numbers of their pages, in order. Each access to a value decodes its page. */
    public static Map<Integer, StoredSubscriptions> pages(SessionRow row) {
        Map<Integer, Supplier<ByteString>> pages = new TreeMap<>();
        if (!row.getSubscriptions().isEmpty()) {
            pages.put(0, row::getSubscriptions);
        }
        row.getPagesList().forEach(page -> pages.put(page.getNumber(), () -> inflate(page.getSubscriptions(), row)));
        return Maps.transformValues(
                pages,
                bytes -> parse(
                        StoredSubscriptions.parser(),
                        Objects.requireNonNull(bytes).get(),
                        row));
    }

    private static ByteString inflate(ByteString bytes, SessionRow row) {
        try (InputStream in = new InflaterInputStream(bytes.newInput())) {
            return ByteString.copyFrom(in.readNBytes(PAGE_BYTES_MAX));
        } catch (IOException e) {
            throw unreadable(row);
        }
    }

    public static SubscriptionPage page(int number, StoredSubscriptions subscriptions) {
        ByteString.Output bytes = ByteString.newOutput();
        try (OutputStream out = new DeflaterOutputStream(bytes)) {
            subscriptions.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return SubscriptionPage.newBuilder()
                .setNumber(number)
                .setCount(count(subscriptions))
                .setSubscriptions(bytes.toByteString())
                .build();
    }

    static int subscriptionCount(SessionRow row) {
        return count(parse(StoredSubscriptions.parser(), row.getSubscriptions(), row)) + countInPages(row);
    }

    private static int count(StoredSubscriptions page) {
        return page.getSubscriptionsCount() + page.getDeniedCount();
    }

    static int countInPages(SessionRow row) {
        return row.getPagesList().stream().mapToInt(SubscriptionPage::getCount).sum();
    }

    public static DeliveryProgress progress(SessionRow row) {
        return parse(DeliveryProgress.parser(), row.getProgress(), row);
    }

    private static <T> T parse(Parser<T> parser, ByteString bytes, SessionRow row) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw unreadable(row);
        }
    }

    private static Refusal unreadable(SessionRow row) {
        return Refusal.invalid("leave out session '" + row.getClientId() + "': its state cannot be read");
    }

    public static SessionSubscription view(StoredSubscription stored) {
        return SessionSubscription.newBuilder()
                .setName(stored.getName())
                .addAllFilters(stored.getFiltersList())
                .setGroup(stored.getGroup())
                .setQos(stored.getQos())
                .setNoLocal(stored.getNoLocal())
                .setRetainAsPublished(stored.getRetainAsPublished())
                .setId(stored.getId())
                .setSubscribeTime(Timestamps.fromMillis(stored.getSinceMs()))
                .build();
    }
}
