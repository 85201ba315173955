package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.HoldfastExtension;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(HoldfastExtension.class)
class MailerTest {
    @Test
    void shouldTryAgainIfTheMailServerIsDown(HoldfastClient client) throws Exception {
        client.topics().create(Mailer.TOPIC, 1, 1);
        AtomicInteger attempts = new AtomicInteger();
        CompletableFuture<String> sent = new CompletableFuture<>();
        try (Mailer mailer = new Mailer(client, address -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("the mail server is down");
            }
            sent.complete(address);
        })) {
            mailer.welcome("new@example.com");

            assertEquals("new@example.com", sent.get(2, TimeUnit.MINUTES));
        }
    }
}
