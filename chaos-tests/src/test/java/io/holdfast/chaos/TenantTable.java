package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static io.holdfast.chaos.TwoTenants.BANK;
import static io.holdfast.chaos.TwoTenants.SHOP;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A file of calls that two tenants make side by side. For each row, both first send it with the other's values, in every combination of its
 * variables. Then both send it with their own values. That must succeed, so the attempts have taken and blocked nothing. No answer may name
 * the other tenant, unless it refuses a request that does.
 *
 * <pre>
 * $topic = TENANT.orders-RUN           a variable. TENANT is the name of its owner; RUN differs for each run
 * own GetTopic {name:'$topic'}         a {@link Kind}, a call, and its request. TOMORROW is a time
 * ... -> $id=/topic/topicId            sets a variable from the answer to the tenant's own request
 * ... -> %epoch=/epoch                 the same for a value that both tenants can have. They never use the other's
 * ... -> /topic/name=$topic            what that answer must contain. The request is repeated until it does
 * ... -> NO_RESPONDERS                 an error that this answer may have
 * </pre>
 */
final class TenantTable {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();
    private static final Pattern VARIABLE = Pattern.compile("[$%]\\w+");
    private static final Pattern DENIED = Pattern.compile("PERMISSION_DENIED|AUTHORIZATION_FAILED");
    private static final Pattern TEMPORARY = Pattern.compile(
            "UNAVAILABLE|NOT_AVAILABLE|NOT?_LEADER|NOT_COORDINATOR|OVERLOADED|LOAD_IN_PROGRESS|CONCURRENT_TRANSACTIONS");

    private final List<Row> rows = new ArrayList<>();
    private final Map<String, Map<String, String>> values = Map.of(SHOP, new HashMap<>(), BANK, new HashMap<>());
    private final List<String> faults = new ArrayList<>();

    /** How a protocol sends the calls. */
    interface Calls {
        Answer send(String user, String call, JsonNode request);

        default boolean has(String call) {
            return true;
        }
    }

    /** @param errors those of the request and of its items; empty for none */
    record Answer(JsonNode body, String errors) {}

    enum Kind {
        /** Fails with any value of the other tenant, and lacks a permission with all of them. */
        OWN,
        /** May succeed with values of the other tenant, but shows nothing of it. */
        OPEN,
        /** No tenant has the permission. */
        CLUSTER
    }

    private record Row(Kind kind, String call, String request, List<String> results) {}

    TenantTable(String file, String run) throws IOException {
        String tomorrow = Instant.now().plus(Duration.ofDays(1)).toString();
        for (String line : Files.readAllLines(Path.of("src/test/resources/tenants", file))) {
            List<String> sides =
                    Splitter.on(" -> ").splitToList(line.replace("RUN", run).replace("TOMORROW", tomorrow));
            List<String> words = Splitter.on(' ').limit(3).splitToList(sides.get(0));
            if (line.startsWith("$")) {
                values.forEach(
                        (tenant, own) -> own.put(words.get(0), words.get(2).replace("TENANT", tenant)));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                List<String> results =
                        sides.size() == 1 ? List.of() : Splitter.on(' ').splitToList(sides.get(1));
                rows.add(new Row(
                        Kind.valueOf(words.get(0).toUpperCase(Locale.ROOT)), words.get(1), words.get(2), results));
            }
        }
    }

    static JsonNode json(String text) {
        try {
            return JSON.readTree(text);
        } catch (JacksonException e) {
            throw new IllegalStateException(text, e);
        }
    }

    Set<String> calls() {
        return rows.stream().map(Row::call).collect(Collectors.toSet());
    }

    /** Returns a line for each wrong answer. */
    List<String> run(Calls calls) {
        for (Row row : rows) {
            if (calls.has(row.call)) {
                List.of(SHOP, BANK).forEach(tenant -> sendForeign(calls, row, tenant));
                List.of(SHOP, BANK).forEach(tenant -> sendOwn(calls, row, tenant));
            }
        }
        return faults;
    }

    private void sendForeign(Calls calls, Row row, String tenant) {
        Set<String> all = VARIABLE.matcher(row.request)
                .results()
                .map(MatchResult::group)
                .filter(name -> name.startsWith("$"))
                .collect(Collectors.toSet());
        for (Set<String> foreign : Sets.powerSet(all)) {
            if (!foreign.isEmpty()) {
                String request = filled(row.request, tenant, foreign);
                Answer answer = send(calls, row, tenant, request, any -> true);
                boolean isRefused =
                        foreign.equals(all) ? DENIED.matcher(answer.errors).find() : !answer.errors.isEmpty();
                if (row.kind != Kind.OPEN && !isRefused) {
                    addFault("not refused", row, tenant, request, answer);
                }
            }
        }
    }

    private void sendOwn(Calls calls, Row row, String tenant) {
        String request = filled(row.request, tenant, Set.of());
        Answer answer =
                send(calls, row, tenant, request, one -> takeResults(row, tenant, one.body) || !one.errors.isEmpty());
        boolean isRight = row.kind == Kind.CLUSTER
                ? DENIED.matcher(answer.errors).find()
                : answer.errors.isEmpty() || row.results.stream().anyMatch(answer.errors::contains);
        if (!isRight) {
            addFault("wrong answer to its own request", row, tenant, request, answer);
        }
    }

    /** Sets the variables of a row. False if the answer lacks a result. */
    private boolean takeResults(Row row, String tenant, JsonNode body) {
        boolean hasAll = true;
        for (String result : row.results) {
            List<String> sides = Splitter.on('=').splitToList(result);
            if (VARIABLE.matcher(sides.get(0)).matches()) {
                JsonNode found = body.at(sides.get(1));
                values.get(tenant).put(sides.get(0), found.isContainer() ? found.toString() : found.asString("null"));
                hasAll &= !found.isMissingNode();
            } else if (result.startsWith("/")) {
                hasAll &= body.at(sides.get(0)).asString().equals(filled(sides.get(1), tenant, Set.of()));
            }
        }
        return hasAll;
    }

    private Answer send(Calls calls, Row row, String tenant, String request, Predicate<Answer> isFinal) {
        AtomicReference<Answer> last = new AtomicReference<>();
        try {
            await(row.toString(), PATIENCE, () -> {
                last.set(calls.send(tenant, row.call, json(request)));
                return !TEMPORARY.matcher(last.get().errors).find() && isFinal.test(last.get());
            });
        } catch (AssertionError e) {
            addFault("no final answer", row, tenant, request, last.get());
            throw new AssertionError(String.join("\n", faults), e);
        }
        Answer answer = last.get();
        if (namesOther(tenant, answer.toString()) && (answer.errors.isEmpty() || !namesOther(tenant, request))) {
            addFault("shows the other tenant", row, tenant, request, answer);
        }
        return answer;
    }

    private String filled(String text, String tenant, Set<String> foreign) {
        return VARIABLE.matcher(text.replace("TENANT", tenant)).replaceAll(found -> {
            String owner = foreign.contains(found.group()) ? other(tenant) : tenant;
            return Matcher.quoteReplacement(
                    Objects.requireNonNull(values.get(owner).get(found.group()), found.group()));
        });
    }

    /** Only a whole word counts, because random ids can contain the letters. */
    private static boolean namesOther(String tenant, String text) {
        return Pattern.compile("\\b" + other(tenant) + "\\b").matcher(text).find();
    }

    private static String other(String tenant) {
        return tenant.equals(SHOP) ? BANK : SHOP;
    }

    private void addFault(String fault, Row row, String tenant, String request, Answer answer) {
        faults.add("%s: %s: %s %s got %s %s".formatted(tenant, fault, row.call, request, answer.errors, answer.body));
    }
}
