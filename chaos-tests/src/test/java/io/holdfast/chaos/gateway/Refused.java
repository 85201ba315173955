package io.holdfast.chaos.gateway;

/** A refusal, as far as all protocols can tell refusals apart. */
final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What a client concludes. */
    enum Kind {
        /** It lacks a permission. */
        DENIED,
        /** It may try again. */
        TEMPORARY,
        /** It must change its request or its credentials. */
        PERMANENT
    }

    private final Kind kind;

    Refused(Kind kind, String message) {
        super(kind + ": " + message);
        this.kind = kind;
    }

    /** @param reason name of a reason of the API, with or without its prefix */
    static Refused ofApi(String reason, String message) {
        Kind kind = switch (reason.replace("ERROR_REASON_", "")) {
            case "PERMISSION_DENIED" -> Kind.DENIED;
            case "QUOTA_EXCEEDED", "OVERLOADED", "UNAVAILABLE", "NOT_LEADER", "NO_LEADER" -> Kind.TEMPORARY;
            default -> Kind.PERMANENT;
        };
        return new Refused(kind, reason + " " + message);
    }

    static Refused notAssigned() {
        return new Refused(Kind.TEMPORARY, "the member has no partition yet");
    }

    Kind kind() {
        return kind;
    }
}
