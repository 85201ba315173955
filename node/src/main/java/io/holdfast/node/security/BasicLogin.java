package io.holdfast.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A user name and a password (RFC 7617). Many clients have no other place for an API key or a token, and cannot leave the name out. */
final class BasicLogin {
    /** An API key, or a signed JSON Web Token: its first two parts are JSON objects in Base64. The name before it can have colons. */
    private static final Pattern SECRET = Pattern.compile(
            ":(" + ApiKeys.PREFIX + ".+|e[wy][\\w-]{8,}+\\.e[wy][\\w-]{8,}+\\.[\\w-]++)\\z", Pattern.DOTALL);

    private final String pair;

    private BasicLogin(String pair) {
        this.pair = pair;
    }

    /** Null if the text is no Base64. */
    static @Nullable BasicLogin decode(String base64) {
        try {
            return new BasicLogin(new String(Base64.getDecoder().decode(base64.strip()), UTF_8));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    String name() {
        return pair.substring(0, Math.max(0, pair.indexOf(':')));
    }

    String password() {
        return pair.substring(pair.indexOf(':') + 1);
    }

    /** The password if it has the form of an API key or a token; otherwise null. */
    @Nullable
    String secret() {
        Matcher found = SECRET.matcher(pair.stripTrailing());
        return found.find() ? found.group(1) : null;
    }
}
