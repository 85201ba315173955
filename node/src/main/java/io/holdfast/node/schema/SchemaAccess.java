package io.holdfast.node.schema;

import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.SchemaSubjectNames;
import io.holdfast.v1.Action;
import java.util.List;

/** The permissions of one request. A subject takes those of its topic: whoever may consume or publish there may read its schemas. */
record SchemaAccess(AccessControl access, RequestContext context, String call) implements SchemaRights {

    static Need need(Action action, String subject) {
        return Need.topic(action, SchemaSubjectNames.topic(subject));
    }

    /** The node that has forwarded a request has checked it, and has written the audit line. */
    void check(Need need) {
        if (!context.isForwarded()) {
            access.check(context, call, need);
        }
    }

    @Override
    public boolean mayRead(String subject) {
        return access.may(context.principal(), need(Action.ACTION_CONSUME, subject))
                || access.may(context.principal(), need(Action.ACTION_PUBLISH, subject));
    }

    @Override
    public void checkNamed(String subject) {
        if (!mayRead(subject)) {
            access.check(context, call, need(Action.ACTION_CONSUME, subject));
        }
    }

    @Override
    public void checkFound(String subject) {
        if (!mayRead(subject)) {
            Need need = need(Action.ACTION_CONSUME, subject);
            access.checkFound(
                    context,
                    call,
                    List.of(need),
                    need.name(),
                    "consume the topics of this schema and of its references");
        }
    }
}
