package io.holdfast.node.tier;

import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.Abortable;
import software.amazon.awssdk.http.SdkHttpResponse;

/** Refuses a proxy's page with the status 200. The SDK would take it for an object, an empty listing, or the success of a write. */
final class WebPages implements ExecutionInterceptor {
    private static final int OK = 200;

    @Override
    public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
        SdkHttpResponse answer = context.httpResponse();
        // Some stores give that type to their empty answers.
        if (answer.statusCode() == OK
                && answer.firstMatchingHeader("Content-Type").orElse("").startsWith("text/html")
                && !answer.firstMatchingHeader("Content-Length").orElse("").equals("0")) {
            if (context.responseBody().orElse(null) instanceof Abortable page) {
                page.abort();
            }
            throw SdkClientException.create(
                    "the answer is a web page: check the endpoint, and each proxy before the store");
        }
    }
}
