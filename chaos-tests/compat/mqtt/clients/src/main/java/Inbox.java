import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** What a subscriber has received, as texts. */
final class Inbox {
    private final BlockingQueue<String> texts = new LinkedBlockingQueue<>();

    void add(String text) {
        texts.add(text);
    }

    String next() throws InterruptedException {
        String text = texts.poll(100, TimeUnit.SECONDS);
        if (text == null) {
            throw new AssertionError("no message has arrived");
        }
        return text;
    }

    void expect(List<String> inOrder) throws InterruptedException {
        for (String text : inOrder) {
            check(text, next());
        }
    }

    static void check(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("expected " + expected + ", got " + actual);
        }
    }
}
