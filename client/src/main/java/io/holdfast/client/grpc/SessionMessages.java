package io.holdfast.client.grpc;

import io.holdfast.client.SessionDescription;
import io.holdfast.client.SessionPage;
import io.holdfast.client.SessionStatus;
import io.holdfast.v1.DescribeSessionResponse;
import io.holdfast.v1.ListSessionsResponse;
import io.holdfast.v1.Session;
import io.holdfast.v1.SessionPosition;
import io.holdfast.v1.SessionSubscription;
import io.holdfast.v1.SessionWill;
import java.util.List;

/** The messages of SessionService. */
public final class SessionMessages {
    private SessionMessages() {}

    public static SessionPage page(ListSessionsResponse response) {
        return new SessionPage(
                response.getSessionsList().stream().map(SessionMessages::status).toList(),
                response.getNextPageToken(),
                response.getSessionCount(),
                response.getConnectedCount());
    }

    public static SessionDescription description(DescribeSessionResponse response) {
        return new SessionDescription(
                status(response.getSession()),
                response.getSubscriptionsList().stream()
                        .map(SessionMessages::filter)
                        .toList(),
                response.getPositionsList().stream()
                        .map(SessionMessages::progress)
                        .toList(),
                response.getSentInFlight(),
                response.getReceivedInFlight());
    }

    private static SessionDescription.Progress progress(SessionPosition position) {
        return new SessionDescription.Progress(
                CommonMessages.fromProto(position.getPartition()),
                position.getOffset(),
                position.hasEndOffset() ? position.getEndOffset() : null);
    }

    private static SessionStatus status(Session session) {
        return new SessionStatus(
                session.getClientId(),
                session.getUser(),
                session.getProtocol(),
                session.getNodeId(),
                session.getClientAddress(),
                CommonMessages.fromProto(session.getConnectTime()),
                session.hasDisconnectTime() ? CommonMessages.fromProto(session.getDisconnectTime()) : null,
                session.hasExpiry() ? CommonMessages.fromProto(session.getExpiry()) : null,
                session.getSubscriptionsUnknown() ? -1 : session.getSubscriptionCount(),
                session.hasWill() ? will(session.getWill()) : null);
    }

    private static SessionStatus.Will will(SessionWill will) {
        return new SessionStatus.Will(
                will.getSubject(), CommonMessages.fromProto(will.getDelay()), will.getQos(), will.getRetain());
    }

    static SessionDescription.Filter filter(SessionSubscription subscription) {
        return new SessionDescription.Filter(
                subscription.getName(),
                List.copyOf(subscription.getFiltersList()),
                subscription.getGroup().isEmpty() ? null : subscription.getGroup(),
                subscription.getQos(),
                subscription.getNoLocal(),
                subscription.getRetainAsPublished(),
                subscription.getId());
    }
}
