package io.holdfast.protocols.rabbitmq.stomp;

import com.google.common.base.Splitter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The versions of STOMP, the oldest first. */
enum StompVersion {
    V1_0("1.0"),
    V1_1("1.1"),
    V1_2("1.2");

    static final String ALL = "1.0,1.1,1.2";

    final String text;

    StompVersion(String text) {
        this.text = text;
    }

    /**
     * The newest one that the client knows.
     *
     * @param accepted the header {@code accept-version}
     */
    static StompVersion agree(@Nullable String accepted) {
        if (accepted == null) {
            return V1_0;
        }
        List<String> known = Splitter.on(',').trimResults().splitToList(accepted);
        for (StompVersion version : List.of(V1_2, V1_1, V1_0)) {
            if (known.contains(version.text)) {
                return version;
            }
        }
        throw StompError.fatal("Version mismatch", "Supported versions are " + ALL);
    }
}
