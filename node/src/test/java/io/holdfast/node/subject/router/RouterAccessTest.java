package io.holdfast.node.subject.router;

import static io.holdfast.node.subject.router.RouterScene.assertRefused;
import static io.holdfast.node.subject.router.RouterScene.message;
import static io.holdfast.node.subject.router.RouterScene.record;
import static io.holdfast.node.subject.router.RouterScene.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.ChangePermissionsCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PutUserCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.SubjectAccess;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.RouterScene.Inbox;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Permission;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.UserLimits;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sessions on a node that checks users. */
class RouterAccessTest {
    private static final ErrorReason DENIED = ErrorReason.ERROR_REASON_PERMISSION_DENIED;
    private static final ErrorReason UNAUTHENTICATED = ErrorReason.ERROR_REASON_UNAUTHENTICATED;
    /** Takes more than a day at 10 bytes per second. */
    private static final String LARGE = "x".repeat(1_000_000);

    private final RouterScene scene = new RouterScene(true);
    private boolean isProven = true;
    private final RouterSession anna = scene.open(new Caller(Principal.ofUser("anna"), () -> isProven));
    private final RouterSession node = scene.open(Caller.proven(Principal.ofNode(1)));

    @BeforeEach
    void createUserAndTopics() {
        put(UserRow.newBuilder().setName("anna"));
        scene.createTopic("orders", "orders.>");
    }

    private void put(UserRow.Builder user) {
        scene.apply(MetadataCommand.newBuilder()
                .setPutUser(PutUserCommand.newBuilder().setUser(user)));
    }

    private RouterSession limitedUser(UserLimits.Builder limits) {
        put(UserRow.newBuilder().setName("ben").setLimits(limits));
        return scene.open(Caller.proven(Principal.ofUser("ben")));
    }

    private Permission grant(Action action, ResourceType type, String resource) {
        Permission permission = Permission.newBuilder()
                .setGrantee("anna")
                .setAction(action)
                .setResourceType(type)
                .setResource(resource)
                .build();
        change(ChangePermissionsCommand.newBuilder().addGranted(permission));
        return permission;
    }

    private Permission grant(Action action, String filter) {
        return grant(action, ResourceType.RESOURCE_TYPE_SUBJECT, filter);
    }

    private void revoke(Permission permission) {
        change(ChangePermissionsCommand.newBuilder().addRevoked(permission));
    }

    private void change(ChangePermissionsCommand.Builder change) {
        scene.apply(MetadataCommand.newBuilder().setChangePermissions(change));
        scene.time.run();
    }

    @Test
    void shouldPublishOnlyWhileTheUserHasThePermission() {
        assertRefused(DENIED, () -> anna.publish(message("orders.eu", "1")));
        Permission publish = grant(Action.ACTION_PUBLISH, "orders.*");
        anna.publish(message("orders.eu", "2"));

        revoke(publish);

        assertRefused(DENIED, () -> anna.publish(message("orders.eu", "3")));
        assertThat(anna.publishAwaited(record("orders.eu", "4").build()))
                .isCompletedWithValueMatching(result -> result.getError().getReason() == DENIED);
        scene.log.answerAll(scene.time);
        assertThat(scene.log.values()).containsExactly("2");
    }

    @Test
    void shouldGiveEachUserOfARoleOnlyTheSubjectsWithItsName() {
        for (Action action : List.of(Action.ACTION_PUBLISH, Action.ACTION_CONSUME)) {
            change(ChangePermissionsCommand.newBuilder()
                    .addGranted(Permission.newBuilder()
                            .setGrantee("role:device")
                            .setAction(action)
                            .setResourceType(ResourceType.RESOURCE_TYPE_SUBJECT)
                            .setResource("devices.{user}.>")));
        }
        RouterSession seven = device("7");
        RouterSession dotted = device("7.door");
        Inbox inbox = subscribe(seven, "devices.7.>");

        seven.publish(message("devices.7.temp", "own"));
        dotted.publish(message("devices.7%2Edoor.temp", "dotted"));

        assertThat(inbox.values()).containsExactly("own");
        assertRefused(DENIED, () -> dotted.publish(message("devices.7.door.temp", "x")));
        assertRefused(DENIED, () -> seven.publish(message("devices.8.temp", "x")));
        assertRefused(DENIED, () -> seven.publish(message("devices.{user}.temp", "x")));
        assertRefused(DENIED, () -> subscribe(seven, "devices.*.temp"));
        assertRefused(ErrorReason.ERROR_REASON_INVALID_REQUEST, () -> SubjectAccess.checkGranted("devices.d{user}"));
    }

    private RouterSession device(String name) {
        put(UserRow.newBuilder().setName(name).addRoles("device"));
        return scene.open(Caller.proven(Principal.ofUser(name)));
    }

    @Test
    void shouldNeedThePermissionOfTheTopicToStoreInAHomeByName() {
        grant(Action.ACTION_PUBLISH, ">");
        assertRefused(DENIED, () -> anna.publish(message("orders", "1")));

        grant(Action.ACTION_PUBLISH, ResourceType.RESOURCE_TYPE_TOPIC, "orders");
        anna.publish(message("orders", "2"));

        scene.log.answerAll(scene.time);
        assertThat(scene.log.values()).containsExactly("2");
    }

    @Test
    void shouldNeedThePermissionOfTheTopicToGetTheRecordsOfAHomeByName() {
        grant(Action.ACTION_CONSUME, ">");
        Inbox inbox = subscribe(anna, "orders");

        feedByName("1");
        Permission topic = grant(Action.ACTION_CONSUME, ResourceType.RESOURCE_TYPE_TOPIC, "orders");
        feedByName("2");
        revoke(topic);
        feedByName("3");

        assertThat(inbox.values()).containsExactly("2");
        assertThat(inbox.ends).isEmpty();
    }

    private void feedByName(String value) {
        LiveMessage message = message("orders", value);
        scene.bus.publish(
                new LiveMessage(message.subject(), null, message.record(), "orders", LiveMessage.Origin.LOG_BY_NAME),
                null);
    }

    @Test
    void shouldEndOnlyTheSubscriptionsThatNeedARevokedPermission() {
        Permission news = grant(Action.ACTION_CONSUME, "news.*");
        assertRefused(DENIED, () -> subscribe(anna, "news.>"));
        Inbox revoked = subscribe(anna, "news.eu");
        Inbox replies = subscribe(anna, "_INBOX.anna.*");

        revoke(news);
        node.publish(message("news.eu", "1"));
        node.publish(message("_INBOX.anna.1", "2"));

        assertThat(revoked.ends).containsExactly(DENIED);
        assertThat(revoked.messages).isEmpty();
        assertThat(replies.values()).containsExactly("2");
    }

    @Test
    void shouldEndSubscriptionsAndRefuseMessagesWhenTheLoginExpires() {
        Inbox replies = subscribe(anna, "_INBOX.anna");
        anna.publish(message("_INBOX.ben", "1"));
        scene.router.nextPeriod();
        anna.publish(message("_INBOX.ben", "2"));

        isProven = false;
        scene.router.node.access().openCalls().checkCredentials();
        scene.router.nextPeriod();

        assertThat(replies.ends).containsExactly(UNAUTHENTICATED);
        assertRefused(UNAUTHENTICATED, () -> anna.publish(message("_INBOX.ben", "3")));
    }

    @Test
    void shouldAuditOnlyTheFirstRefusalsOfAPeriod() {
        for (int i = 0; i < 100; i++) {
            LiveMessage message = message("news." + i, "");
            assertRefused(DENIED, () -> anna.publish(message));
        }
        assertThat(scene.audited).hasSize(SessionAccess.AUDITED_PER_PERIOD_MAX);

        scene.router.nextPeriod();

        assertRefused(DENIED, () -> subscribe(anna, "news"));
        assertThat(scene.audited).endsWith("PublishMessages", "Subscribe");
    }

    @Test
    void shouldApplyTheLimitForPublishing() {
        RouterSession ben = limitedUser(UserLimits.newBuilder().setPublishBytesPerSecond(10));
        ben.publish(message("_INBOX.a", "1"));
        assertThat(ben.pause()).isNull();

        ben.publish(message("_INBOX.a", LARGE));

        assertThat(ben.pause()).isNotDone();
        assertThat(ben.publishAwaited(record("_INBOX.a", "2").build()))
                .isCompletedWithValueMatching(
                        result -> result.getError().getReason() == ErrorReason.ERROR_REASON_QUOTA_EXCEEDED);
    }

    @Test
    void shouldDropMessagesAboveTheLimitForConsuming() {
        Inbox inbox = subscribe(limitedUser(UserLimits.newBuilder().setConsumeBytesPerSecond(10)), "_INBOX.ben");

        node.publish(message("_INBOX.ben", LARGE));
        node.publish(message("_INBOX.ben", "2"));

        assertThat(inbox.messages).hasSize(1);
    }
}
