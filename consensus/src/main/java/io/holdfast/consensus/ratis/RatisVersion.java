package io.holdfast.consensus.ratis;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.List;
import java.util.Properties;

/** The one version of Ratis that nodes run on. In another, a {@link RatisMember} can keep its name and change its meaning. */
final class RatisVersion {
    static final String SUPPORTED = "3.3.1";

    private static final List<String> ARTIFACTS =
            List.of("ratis-common", "ratis-proto", "ratis-server", "ratis-server-api");

    private RatisVersion() {}

    /** Accepts a repackaged Ratis that has lost Maven's descriptors. Only its members can be checked. */
    static void check(ClassLoader classes) {
        for (String artifact : ARTIFACTS) {
            URL descriptor = classes.getResource("META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties");
            String version = descriptor == null ? SUPPORTED : versionIn(descriptor);
            if (!version.equals(SUPPORTED)) {
                throw refusal("the class path has " + artifact + " " + version);
            }
        }
    }

    private static String versionIn(URL descriptor) {
        try (InputStream in = descriptor.openStream()) {
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version", "without a version");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static IllegalStateException refusal(String finding) {
        return new IllegalStateException(
                "use Apache Ratis " + SUPPORTED + ", whose private parts Holdfast depends on: " + finding);
    }
}
