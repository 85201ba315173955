package io.holdfast.node.gateway.kafka.access;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.GatewayUsers;
import io.holdfast.protocols.kafka.GatewayUsers.UserView;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SecurityServiceGrpc;
import io.holdfast.v1.UpdateUserRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;

/**
 * Shows and changes the rate limits of users as Kafka's quotas. Other quotas, such as those of client ids, do not exist here. Any thread.
 */
public final class KafkaQuotas {

    private static final String USER = "user";
    private static final String PUBLISH = "producer_byte_rate";
    private static final String CONSUME = "consumer_byte_rate";
    /** How a request names entities: by name, those without an own quota, or all. */
    private static final byte EXACT = 0;

    private static final byte DEFAULT = 1;

    private final GatewayUsers users;
    private final GatewayOperations operations;

    public KafkaQuotas(KafkaContext gateway) {
        this.users = gateway.users();
        this.operations = gateway.operations();
    }

    public DescribeClientQuotasResponseData describe(RequestContext context, DescribeClientQuotasRequestData request) {
        Collection<UserView> all;
        try {
            all = users.list(context).values();
        } catch (Refusal e) {
            return new DescribeClientQuotasResponseData()
                    .setErrorCode(KafkaErrors.ofCluster(e))
                    .setErrorMessage(e.message())
                    .setEntries(null);
        }
        List<EntryData> entries = new ArrayList<>();
        for (UserView user : all) {
            List<ValueData> limits = limits(user);
            if (!limits.isEmpty()
                    && request.components().stream().allMatch(component -> matches(component, user.name()))) {
                entries.add(new EntryData()
                        .setEntity(List.of(new EntityData().setEntityType(USER).setEntityName(user.name())))
                        .setValues(limits));
            }
        }
        return new DescribeClientQuotasResponseData().setEntries(entries);
    }

    private static boolean matches(ComponentData asked, String user) {
        return asked.entityType().equals(USER)
                && asked.matchType() != DEFAULT
                && (asked.matchType() != EXACT || user.equals(asked.match()));
    }

    private static List<ValueData> limits(UserView user) {
        List<ValueData> limits = new ArrayList<>();
        add(limits, PUBLISH, user.limits().getPublishBytesPerSecond());
        add(limits, CONSUME, user.limits().getConsumeBytesPerSecond());
        return limits;
    }

    private static void add(List<ValueData> limits, String name, long perSecond) {
        if (perSecond != 0) {
            limits.add(new ValueData().setKey(name).setValue(perSecond));
        }
    }

    public CompletableFuture<AlterClientQuotasResponseData> alter(
            RequestContext context, AlterClientQuotasRequestData request) {

        Set<List<AlterClientQuotasRequestData.EntityData>> seen = new HashSet<>();
        List<CompletableFuture<AlterClientQuotasResponseData.EntryData>> results = new ArrayList<>();
        for (AlterClientQuotasRequestData.EntryData entry : request.entries()) {
            CompletableFuture<?> changed = operations.checked(
                    context,
                    SecurityServiceGrpc.getUpdateUserMethod(),
                    UpdateUserRequest.getDefaultInstance(),
                    checked -> {
                        if (!seen.add(entry.entity())) {
                            throw Refusal.invalid("name each user once");
                        }
                        return alter(checked, entry, request.validateOnly());
                    });
            results.add(changed.handle((ok, failure) -> new AlterClientQuotasResponseData.EntryData()
                    .setEntity(entry.entity().stream()
                            .map(one -> new AlterClientQuotasResponseData.EntityData()
                                    .setEntityType(one.entityType())
                                    .setEntityName(one.entityName()))
                            .toList())
                    .setErrorCode(failure == null ? KafkaErrors.NONE : KafkaErrors.ofCluster(failure))
                    .setErrorMessage(failure == null ? null : KafkaErrors.message(failure))));
        }
        return GrpcFutures.all(results)
                .thenApply(all -> new AlterClientQuotasResponseData().setEntries(new ArrayList<>(all)));
    }

    private CompletableFuture<?> alter(
            RequestContext context, AlterClientQuotasRequestData.EntryData entry, boolean validatesOnly) {
        UpdateUserRequest.Builder update = UpdateUserRequest.newBuilder().setName(user(entry.entity()));
        entry.ops().forEach(change -> apply(change, update));
        if (!validatesOnly) {
            return operations.call(context, SecurityServiceGrpc.getUpdateUserMethod(), update.build());
        }
        if (!users.list(context).containsKey(update.getName())) {
            throw noUser(update.getName());
        }
        return CompletableFuture.completedFuture(null);
    }

    private static Refusal noUser(String name) {
        return Refusal.of(ErrorReason.ERROR_REASON_USER_NOT_FOUND, "check the name: there is no user '" + name + "'");
    }

    private static String user(List<AlterClientQuotasRequestData.EntityData> entity) {
        if (entity.size() != 1
                || !entity.get(0).entityType().equals(USER)
                || entity.get(0).entityName() == null) {
            throw Refusal.invalid("name a user: there are no quotas of client ids, addresses, or for all users");
        }
        return entity.get(0).entityName();
    }

    private static void apply(OpData change, UpdateUserRequest.Builder update) {
        long perSecond = change.remove() ? 0 : (long) change.value();
        if (!change.remove() && (perSecond < 1 || perSecond == Long.MAX_VALUE)) {
            throw Refusal.invalid("use a rate of 1 or more bytes per second for " + change.key());
        }
        switch (change.key()) {
            case PUBLISH -> {
                update.getLimitsBuilder().setPublishBytesPerSecond(perSecond);
                update.getUpdateMaskBuilder().addPaths("publish_bytes_per_second");
            }
            case CONSUME -> {
                update.getLimitsBuilder().setConsumeBytesPerSecond(perSecond);
                update.getUpdateMaskBuilder().addPaths("consume_bytes_per_second");
            }
            default ->
                throw Refusal.invalid("use " + PUBLISH + " or " + CONSUME + ": there is no quota '" + change.key()
                        + "'. 'holdfast user update' has more limits");
        }
    }
}
