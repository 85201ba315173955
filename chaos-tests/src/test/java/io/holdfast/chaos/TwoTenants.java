package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.holdfast.client.Credentials;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;

/**
 * Tests of a class that share a secured node with all protocols, and two tenants. The commands of the manual create the tenants, so they
 * have exactly the permissions that it recommends. Each has one user, with the name of the tenant.
 */
abstract class TwoTenants extends HealthyCluster {
    static final int NODE = 1;
    static final String SHOP = "shop";
    static final String BANK = "bank";
    static final String PASSWORD = "correct horse battery";

    @BeforeAll
    static void createTenants() throws IOException {
        shareSecured(
                1,
                List.of(
                        RunningCluster.KAFKA,
                        RunningCluster.AMQP,
                        RunningCluster.STOMP,
                        RunningCluster.MQTT,
                        RunningCluster.OPENWIRE,
                        RunningCluster.NSQ,
                        RunningCluster.PULSAR,
                        RunningCluster.PULSAR_HTTP,
                        RunningCluster.ROCKETMQ,
                        RunningCluster.NSQ_HTTP,
                        RunningCluster.SCHEMA,
                        RunningCluster.NATS));
        for (String tenant : List.of(SHOP, BANK)) {
            for (String command :
                    DocumentedSection.of("operate/permissions.md", "Tenants").commands()) {
                administer(command.replace(SHOP, tenant));
            }
            client.security().createUser(tenant, PASSWORD, List.of(tenant));
        }
    }

    static void administer(String command) {
        List<String> words = new ArrayList<>(Splitter.on(' ').splitToList(command.replace("'", "")));
        words.addAll(List.of("--address", cluster.address(NODE)));
        words.addAll(List.of(
                "--certificates", cluster.certificates().resolve("admin").toString()));
        CommandLineRun.run(0, words.stream().skip(1).toArray(String[]::new));
    }

    /** The caller closes the client. */
    static HoldfastClient connect(String user) {
        return cluster.connect(cluster.certificates(), Credentials.password(user, PASSWORD));
    }

    /** The value of the header {@code Authorization}. */
    static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
    }

    /** Trusts the node, and has no certificate of its own. */
    static SSLContext tls() {
        return HttpCaller.trusting(cluster).tls();
    }
}
