package histories;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;

/** The result of a call as text. Of an error only the class counts, because the servers explain it in their own words. */
final class Outcomes {
    private Outcomes() {}

    static String of(Callable<?> call) throws Exception {
        try {
            Object result = call.call();
            return result == null ? "ok" : result.toString();
        } catch (ExecutionException | KafkaException e) {
            e.printStackTrace();
            return (e instanceof ExecutionException ? e.getCause() : e)
                    .getClass()
                    .getSimpleName();
        }
    }

    static String of(KafkaFuture<?> answer) throws Exception {
        return of(() -> answer.get());
    }

    static String ofRun(Runnable call) throws Exception {
        return of(() -> {
            call.run();
            return null;
        });
    }
}
