package io.holdfast.protocols.schemas;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SchemaError;
import java.util.Map;

/** The values of {@code error_code}, besides those of {@link SchemaError}. Each begins with its status of HTTP. */
final class ErrorCodes {
    static final int INVALID_BODY = 422;
    static final int NO_CONFIG = 40408;
    static final int NO_MODE = 40409;
    static final int INVALID_VERSION = 42202;
    static final int INVALID_COMPATIBILITY = 42203;
    static final int INVALID_MODE = 42204;

    private static final int FORBIDDEN = 40301;
    private static final int STORE_FAILED = 50001;
    private static final int TIMEOUT = 50002;
    private static final String FACT = "schema_error";

    private ErrorCodes() {}

    static Refusal refusal(int code, String message) {
        return Refusal.of(ErrorReason.ERROR_REASON_INVALID_REQUEST, message, Map.of(FACT, Integer.toString(code)));
    }

    /** For a refusal that has no code. Clients would read 409 as "incompatible". */
    static int ofStatus(int status) {
        return switch (status) {
            case 403 -> FORBIDDEN;
            case 409 -> SchemaError.SCHEMA_ERROR_NOT_PERMITTED_VALUE;
            case 500 -> STORE_FAILED;
            case 504 -> TIMEOUT;
            default -> status;
        };
    }

    /** @throws Refusal if the failure has no code, so that the node chooses the status */
    static Response response(Throwable failure) {
        Refusal refusal = Errors.refusal(failure);
        String code = refusal.facts().get(FACT);
        if (code == null) {
            throw refusal;
        }
        return response(Integer.parseInt(code), refusal.message());
    }

    static Response response(int code, String message) {
        return JsonBodies.response(
                code < 1_000 ? code : code / 100,
                SchemaJson.object().put("error_code", code).put("message", message));
    }
}
