package io.holdfast.node.gateway;

import com.google.common.base.Splitter;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the handler of a request to a {@link JsonGateway}. In a path, {@code *} stands for a name, and {@code ?} for a name that may be
 * empty. One thread adds the routes; then any thread may use them.
 *
 * @param <C> what the handlers get
 */
public final class JsonRoutes<C> {
    /** A client can ask for a whole list, so each request for one can occupy much of the heap. */
    private static final int LISTS_AT_ONCE_MAX = 16;

    private final String prefix;
    private final Semaphore lists = new Semaphore(LISTS_AT_ONCE_MAX);
    private final List<Route<C>> routes = new ArrayList<>();

    private record Route<C>(String method, List<String> pattern, Function<C, CompletableFuture<Response>> handler) {
        boolean matches(List<String> path) {
            return path.size() == pattern.size()
                    && IntStream.range(0, path.size()).allMatch(i -> switch (pattern.get(i)) {
                        case "?" -> true;
                        case "*" -> !path.get(i).isEmpty();
                        default -> pattern.get(i).equals(path.get(i));
                    });
        }

        List<String> names(List<String> path) {
            return IntStream.range(0, path.size())
                    .filter(i -> pattern.get(i).equals("*") || pattern.get(i).equals("?"))
                    .mapToObj(path::get)
                    .toList();
        }
    }

    /** @param prefix of all paths */
    public JsonRoutes(String prefix) {
        this.prefix = prefix;
    }

    public void add(String method, Function<C, CompletableFuture<Response>> handler, String... paths) {
        for (String path : paths) {
            routes.add(new Route<>(method, Splitter.on('/').splitToList(prefix + path), handler));
        }
    }

    /** Adds a GET that is {@link #limited}. */
    public void list(Function<C, CompletableFuture<Response>> handler, String... paths) {
        add("GET", limited(handler), paths);
    }

    /** The same handler, which counts among the lists that run at a time. */
    public Function<C, CompletableFuture<Response>> limited(Function<C, CompletableFuture<Response>> handler) {
        return call -> {
            if (!lists.tryAcquire()) {
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "try again: the node works on " + LISTS_AT_ONCE_MAX + " lists",
                        Duration.ofSeconds(1));
            }
            return FutureFailures.caught(() -> handler.apply(call))
                    .whenComplete((response, failure) -> lists.release());
        };
    }

    /**
     * Every failure of the handler is one of the future.
     *
     * @param gateway writes the refusal of a wrong method
     * @param call gets the names in the path
     * @param unknown answers if no route has the path
     */
    public CompletableFuture<Response> answer(
            JsonGateway gateway,
            JsonGateway.Request request,
            Function<List<String>, C> call,
            Supplier<Response> unknown) {
        List<String> path = request.path();
        List<Route<C>> found =
                routes.stream().filter(route -> route.matches(path)).toList();
        for (Route<C> route : found) {
            if (route.method.equals(request.method())) {
                return FutureFailures.caught(() -> route.handler.apply(call.apply(route.names(path))));
            }
        }
        String allowed = found.stream().map(Route::method).collect(Collectors.joining(", "));
        return CompletableFuture.completedFuture(
                found.isEmpty()
                        ? unknown.get()
                        : gateway.refusal(405, "use " + allowed).with("Allow", allowed));
    }
}
