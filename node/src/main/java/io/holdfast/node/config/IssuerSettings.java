package io.holdfast.node.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of identity providers. Those of one are {@code security.tokens.KEY}. Each further one has a name, and the same keys as
 * {@code security.tokens.NAME.KEY}.
 */
final class IssuerSettings {
    private static final int ISSUERS_MAX = 16;
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(10);
    private static final String SECTION = "security.tokens.";
    private static final Pattern KEY = Pattern.compile("security\\.tokens\\.([a-z0-9]+)\\.(.+)");
    private static final Pattern VARIABLE = Pattern.compile("HOLDFAST_SECURITY_TOKENS_([A-Z0-9]+)_([A-Z_]+)");

    private final Map<String, Map<Setting, String>> named = new TreeMap<>();

    /** Returns false if it is no key of a named provider. */
    boolean put(String key, String value) {
        Matcher parts = KEY.matcher(key);
        Setting setting = parts.matches() ? Setting.ofKey(SECTION + parts.group(2)) : null;
        if (setting != null) {
            named.computeIfAbsent(parts.group(1), name -> new EnumMap<>(Setting.class))
                    .put(setting, value);
        }
        return setting != null;
    }

    /** Returns false if it is no environment variable of a named provider. */
    boolean putVariable(String name, String value) {
        Matcher parts = VARIABLE.matcher(name);
        return parts.matches()
                && put(
                        (SECTION + parts.group(1) + "." + parts.group(2).replace('_', '-')).toLowerCase(Locale.ROOT),
                        value);
    }

    /** @param allowsHttp whether the network protects connections without TLS */
    List<TokenIssuer> issuers(SettingValues ofNode, boolean allowsHttp) {
        List<TokenIssuer> all = new ArrayList<>();
        if (!ofNode.text(Setting.SECURITY_TOKENS_KEYS).isEmpty()) {
            all.add(issuer(SECTION, ofNode, allowsHttp));
        }
        named.forEach((name, values) -> all.add(issuer(SECTION + name + ".", new SettingValues(values), allowsHttp)));
        if (all.size() > ISSUERS_MAX) {
            throw new ConfigException("security.tokens: name at most " + ISSUERS_MAX + " issuers");
        }
        for (int i = 0; i < all.size(); i++) {
            for (TokenIssuer earlier : all.subList(0, i)) {
                checkApart(earlier, all.get(i));
            }
        }
        return List.copyOf(all);
    }

    private static TokenIssuer issuer(String section, SettingValues read, boolean allowsHttp) {
        String authority = read.text(Setting.SECURITY_TOKENS_AUTHORITY);
        TokenIssuer one = new TokenIssuer(
                read.text(Setting.SECURITY_TOKENS_ISSUER),
                read.text(Setting.SECURITY_TOKENS_KEYS),
                authority.isEmpty() ? null : Path.of(authority),
                read.text(Setting.SECURITY_TOKENS_AUDIENCE),
                read.text(Setting.SECURITY_TOKENS_AUDIENCE_CLAIM),
                read.text(Setting.SECURITY_TOKENS_USER_CLAIM),
                read.text(Setting.SECURITY_TOKENS_USER_PREFIX),
                read.text(Setting.SECURITY_TOKENS_ROLES_CLAIM),
                read.text(Setting.SECURITY_TOKENS_ADMINISTRATOR_ROLE),
                read.duration(Setting.SECURITY_TOKENS_CLOCK_SKEW));
        if (one.issuer().isEmpty()
                || one.audience().isEmpty()
                || one.audienceClaim().isEmpty()
                || one.userClaim().isEmpty()) {
            throw new ConfigException("set " + section
                    + "issuer, audience, audience-claim and user-claim, which determine the accepted tokens");
        }
        if (one.keys().isEmpty()) {
            throw new ConfigException("set " + section + "keys to " + TokenIssuer.DISCOVER + ", a file or an address");
        }
        if (one.keys().equals(TokenIssuer.DISCOVER)) {
            checkAddress(section + "issuer", one.issuer(), allowsHttp);
        } else if (TokenIssuer.isAddress(one.keys())) {
            checkAddress(section + "keys", one.keys(), allowsHttp);
        }
        if (one.clockSkew().compareTo(CLOCK_SKEW_MAX) > 0) {
            throw new ConfigException(section + "clock-skew: must be at most " + CLOCK_SKEW_MAX.toMinutes() + "m");
        }
        checkRoles(section, one);
        return one;
    }

    private static void checkAddress(String key, String address, boolean allowsHttp) {
        String host;
        try {
            host = TokenIssuer.isAddress(address) ? URI.create(address).getHost() : null;
        } catch (IllegalArgumentException e) {
            host = null;
        }
        if (host == null) {
            throw new ConfigException(
                    key + ": write an address such as https://id.example/realms/main, not " + address);
        }
        if (address.startsWith("http://") && !allowsHttp && !NodeConfig.isLoopback(host.replaceAll("[\\[\\]]", ""))) {
            throw new ConfigException(key + ": use https://, because others could replace the keys on their way."
                    + " http:// is only for this machine, or with security.plaintext: login");
        }
    }

    private static void checkRoles(String section, TokenIssuer one) {
        if (one.rolesClaim().isEmpty()) {
            if (!one.administratorRole().isEmpty()) {
                throw new ConfigException("set " + section + "roles-claim: administrator-role is one of its values");
            }
        } else if (!one.hasOwnNames()) {
            throw new ConfigException("set " + section + "user-prefix, such as \"sso.\": with roles-claim, it keeps"
                    + " the provider's users and groups apart from admin and administrator");
        }
    }

    private static void checkApart(TokenIssuer first, TokenIssuer second) {
        if (first.issuer().equals(second.issuer())) {
            throw new ConfigException("security.tokens: name the issuer " + first.issuer() + " only once");
        }
        if (first.userPrefix().startsWith(second.userPrefix())
                || second.userPrefix().startsWith(first.userPrefix())) {
            throw new ConfigException(
                    "security.tokens: give " + first.issuer() + " and " + second.issuer()
                            + " each a user-prefix that is not the beginning of the other: one could log in as the other's users");
        }
    }
}
