package io.holdfast.node.config;

import java.util.Set;
import java.util.regex.Pattern;

/** The environment variables that begin with HOLDFAST_ and are no settings of a node. */
final class OtherVariables {
    /** Of the launcher, of the clients and their helpers for tests, and of deploy/compose.yaml. */
    private static final Set<String> OURS = Set.of(
            "HOLDFAST_ADDRESS",
            "HOLDFAST_API_KEY",
            "HOLDFAST_BIN",
            "HOLDFAST_CERTIFICATES",
            "HOLDFAST_CLASSPATH",
            "HOLDFAST_CLIENT_LOG",
            "HOLDFAST_CONTEXT",
            "HOLDFAST_HOME",
            "HOLDFAST_IMAGE",
            "HOLDFAST_JAVA_OPTS",
            "HOLDFAST_PASSWORD",
            "HOLDFAST_PLAINTEXT_LOGIN",
            "HOLDFAST_RACK",
            "HOLDFAST_USER");

    /** Kubernetes sets these for each service, and Docker for each linked container. They begin with its name, such as holdfast-nodes. */
    private static final Pattern OF_SERVICE =
            Pattern.compile("HOLDFAST(_.+)?_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_.+)?|ENV_.+)");

    /** Only its value tells the link to a service holdfast-kafka from a misspelt HOLDFAST_KAFKA_PORT=9092. */
    private static final Pattern LINK_URL = Pattern.compile("(tcp|udp|sctp)://.+");

    private static final Pattern LINK_NAME = Pattern.compile("/.+/.+");

    private OtherVariables() {}

    static boolean include(String name, String value) {
        return OURS.contains(name)
                || OF_SERVICE.matcher(name).matches()
                || (name.endsWith("_PORT") && LINK_URL.matcher(value).matches())
                || (name.endsWith("_NAME") && LINK_NAME.matcher(value).matches());
    }
}
