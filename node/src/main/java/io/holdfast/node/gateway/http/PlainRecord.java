package io.holdfast.node.gateway.http;

import com.google.common.base.Ascii;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.PublishMessagesResponse;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.RequestReplyRequest;
import java.util.Set;

/** A record whose value is the body of a request as it is. Its other fields are parameters of the request. */
final class PlainRecord {
    private static final String VALUE = "value";
    private static final Set<Descriptor> REQUESTS = Set.of(
            PublishRequest.getDescriptor(),
            PublishMessagesRequest.getDescriptor(),
            RequestReplyRequest.getDescriptor());

    private PlainRecord() {}

    /**
     * Whether a request sends a record as it is.
     *
     * @throws RuntimeException if the request does not say what its body is
     */
    static boolean is(MethodDescriptor call, RequestHead head, byte[] body) {
        if (!REQUESTS.contains(call.getInputType())) {
            return false;
        }
        String type = Ascii.toLowerCase(head.header("Content-Type")).replaceFirst("\\s*;.*", "");
        if (type.startsWith("multipart/")) {
            throw Problems.wrongType("send a file as it is, in curl with --data-binary @FILE instead of -F");
        }
        if (type.isEmpty() || type.equals("application/x-www-form-urlencoded")) { // what curl says by itself
            if (body.length > 0 && body[0] == '{') {
                return false; // a single record in JSON is refused later, because the request has other fields
            }
            throw Problems.wrongType("say what you send: with Content-Type: text/plain the body is the value of a"
                    + " record, with application/json it is a request with records");
        }
        return !type.equals(Answer.JSON);
    }

    /** Whether a parameter belongs to the record, and not to the request. */
    static boolean hasParameter(String name) {
        return name.equals(ReadableValues.DELAY)
                || (!name.equals(VALUE) && RequestJson.has(Record.getDescriptor(), name));
    }

    static RequestJson request(Descriptor type, RequestHead head, byte[] value) {
        RequestJson record = RequestJson.empty(Record.getDescriptor());
        head.query().forEach((name, values) -> {
            if (name.equals(ReadableValues.DELAY)) {
                if (values.size() > 1) {
                    throw Refusal.invalid("set " + name + " only once");
                }
                record.setText(name, values.get(0));
            } else if (hasParameter(name)) {
                record.set(name, values);
            }
        });
        record.setBytes(VALUE, value);
        RequestJson request = RequestJson.empty(type);
        request.put(type.equals(RequestReplyRequest.getDescriptor()) ? "record" : "records", record);
        return request;
    }

    /** @throws Refusal if the record was refused */
    static void checkStored(Message response) {
        if (response instanceof PublishResponse published
                && published.getResults(0).hasError()) {
            throw Errors.refusal(published.getResults(0).getError());
        }
        if (response instanceof PublishMessagesResponse published
                && published.getResults(0).hasError()) {
            throw Errors.refusal(published.getResults(0).getError());
        }
    }
}
