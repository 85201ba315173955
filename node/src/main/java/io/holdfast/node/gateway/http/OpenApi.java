package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Timestamp;
import io.holdfast.v1.SubscribeRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Describes the routes and their messages in the format OpenAPI 3, from which tools generate clients. */
final class OpenApi {
    private static final Map<Descriptor, String> TEXTS = Map.of(
            Timestamp.getDescriptor(),
            "A time such as 2026-01-31T12:00:00Z.",
            Duration.getDescriptor(),
            "Seconds, such as 3.5s. Requests can use other units, such as 7d.",
            FieldMask.getDescriptor(),
            "Names of fields, separated by commas.");

    private final ObjectNode document = JsonNodeFactory.instance.objectNode();
    private final ObjectNode paths;
    private final Map<String, ObjectNode> schemas = new TreeMap<>();
    private final Set<String> known = new HashSet<>();
    private final Deque<Descriptor> missing = new ArrayDeque<>();
    private final Set<String> operations = new HashSet<>();

    private OpenApi() {
        document.put("openapi", "3.0.3");
        document.putObject("info")
                .put("title", "Holdfast")
                .put("version", "v1")
                .put(
                        "description",
                        "The API of a cluster over HTTP. Numbers of 64 bits are strings. Answers can have further"
                                + " fields in later versions.");
        paths = document.putObject("paths");
    }

    static byte[] describe(List<Route> routes) {
        OpenApi api = new OpenApi();
        routes.forEach(api::add);
        api.addStreams();
        while (!api.missing.isEmpty()) {
            api.addSchema(api.missing.remove());
        }
        ObjectNode components = api.document.putObject("components");
        ObjectNode named = components.putObject("schemas");
        api.schemas.forEach(named::set);
        named.set("Problem", problem());
        components
                .putObject("responses")
                .putObject("Problem")
                .put("description", "The request has failed.")
                .putObject("content")
                .putObject("application/problem+json")
                .putObject("schema")
                .put("$ref", "#/components/schemas/Problem");
        ObjectNode security = components.putObject("securitySchemes");
        security.putObject("password").put("type", "http").put("scheme", "basic");
        security.putObject("key").put("type", "http").put("scheme", "bearer");
        ArrayNode accepted = api.document.putArray("security");
        accepted.addObject(); // none, on a cluster that is not secured
        accepted.addObject().putArray("password");
        accepted.addObject().putArray("key");
        return api.document.toString().getBytes(UTF_8);
    }

    private static ObjectNode problem() {
        ObjectNode problem = JsonNodeFactory.instance.objectNode().put("type", "object");
        ObjectNode fields = problem.putObject("properties");
        fields.putObject("title").put("type", "string");
        fields.putObject("status").put("type", "integer");
        fields.putObject("detail").put("type", "string").put("description", "Begins with what to do.");
        fields.putObject("reason").put("type", "string").put("description", "A reason of ItemError.");
        fields.putObject("outcome").put("type", "string").put("description", "Whether something was written.");
        fields.putObject("retryAfter").put("type", "string").put("description", "Seconds, such as 0.1s.");
        fields.putObject("metadata")
                .put("type", "object")
                .putObject("additionalProperties")
                .put("type", "string");
        return problem;
    }

    private void add(Route route) {
        ObjectNode operation = operation(
                route.path(),
                Ascii.toLowerCase(route.method().name()),
                route.call().getName());
        operation.putArray("tags").add(route.call().getService().getName().replace("Service", ""));
        ArrayNode parameters = operation.putArray("parameters");
        Set<String> set = new HashSet<>(Set.of(route.body()));
        for (String part : route.parts()) {
            if (part.startsWith("{")) {
                String name = part.substring(1, part.length() - 1);
                set.add(name);
                parameter(parameters, name, "path", field(route.call().getInputType(), name));
            }
        }
        if (!route.body().equals("*")) {
            addQuery(parameters, route.call().getInputType(), "", set);
        }
        if (!route.body().isEmpty()) {
            Descriptor body = route.body().equals("*")
                    ? route.call().getInputType()
                    : route.call().getInputType().findFieldByName(route.body()).getMessageType();
            operation
                    .putObject("requestBody")
                    .put("required", true)
                    .putObject("content")
                    .putObject(Answer.JSON)
                    .set("schema", reference(body));
        }
        answers(operation)
                .putObject(Answer.JSON)
                .set("schema", reference(route.call().getOutputType()));
    }

    private ObjectNode operation(String path, String method, String name) {
        // A call can have several paths, and each needs a name of its own.
        String id = operations.add(name) ? name : name + operations.size();
        ObjectNode methods = paths.withObjectProperty(path);
        return methods.putObject(method).put("operationId", id);
    }

    private static ObjectNode answers(ObjectNode operation) {
        ObjectNode answers = operation.putObject("responses");
        ObjectNode content =
                answers.putObject("200").put("description", "Done.").putObject("content");
        answers.putObject("default").put("$ref", "#/components/responses/Problem");
        return content;
    }

    private void addStreams() {
        addStream("/v1/topics/{topic}/records", "FollowTopic", "Records of a topic, as server-sent events.")
                .insertObject(0)
                .put("name", "topic")
                .put("in", "path")
                .put("required", true)
                .putObject("schema")
                .put("type", "string");
        ArrayNode parameters = addStream("/v1/messages", "Subscribe", "Messages of subjects, as server-sent events.");
        for (String name : List.of("group", "live", "last_values")) {
            FieldDescriptor field = field(SubscribeRequest.getDescriptor(), name);
            parameter(parameters, field.getJsonName(), "query", field);
        }
    }

    /** Returns its parameters, with those that all streams have. */
    private ArrayNode addStream(String path, String name, String description) {
        ObjectNode operation = operation(path, "get", name).put("description", description);
        ArrayNode parameters = operation.putArray("parameters");
        parameter(parameters, "subjects", "query", field(SubscribeRequest.getDescriptor(), "subjects"));
        Map.of(
                        "from", "earliest, latest or a time.",
                        "after", "The id of an event, to go on after it.",
                        "format", "text, json or base64.")
                .forEach((parameter, text) -> parameters
                        .addObject()
                        .put("name", parameter)
                        .put("in", "query")
                        .put("description", text)
                        .putObject("schema")
                        .put("type", "string"));
        answers(operation).putObject(Answer.EVENTS).putObject("schema").put("type", "string");
        return parameters;
    }

    private static FieldDescriptor field(Descriptor type, String path) {
        int dot = path.indexOf('.');
        FieldDescriptor first = type.findFieldByName(dot < 0 ? path : path.substring(0, dot));
        return dot < 0 ? first : field(first.getMessageType(), path.substring(dot + 1));
    }

    private void parameter(ArrayNode parameters, String name, String in, FieldDescriptor field) {
        parameters
                .addObject()
                .put("name", name)
                .put("in", in)
                .put("required", in.equals("path"))
                .set("schema", schema(field));
    }

    private void addQuery(ArrayNode parameters, Descriptor type, String before, Set<String> set) {
        for (FieldDescriptor field : type.getFields()) {
            String name = before + field.getName();
            if (set.contains(name)) {
                continue;
            }
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !TEXTS.containsKey(field.getMessageType())) {
                if (!field.isRepeated()) {
                    addQuery(parameters, field.getMessageType(), name + ".", set);
                }
            } else {
                parameter(parameters, before + field.getJsonName(), "query", field);
            }
        }
    }

    private ObjectNode reference(Descriptor type) {
        if (known.add(type.getName())) {
            missing.add(type);
        }
        return JsonNodeFactory.instance.objectNode().put("$ref", "#/components/schemas/" + type.getName());
    }

    private void addSchema(Descriptor type) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode().put("type", "object");
        schemas.put(type.getName(), schema);
        ObjectNode fields = schema.putObject("properties");
        for (FieldDescriptor field : type.getFields()) {
            fields.set(field.getJsonName(), schema(field));
            if (RequestJson.isOfRecord(field)) {
                fields.putObject(field.getJsonName() + "Base64")
                        .put("type", "string")
                        .put("format", "byte");
            }
        }
    }

    private ObjectNode schema(FieldDescriptor field) {
        if (field.isMapField()) {
            ObjectNode map = JsonNodeFactory.instance.objectNode().put("type", "object");
            map.set(
                    "additionalProperties",
                    single(field.getMessageType().getFields().get(1)));
            return map;
        }
        if (field.isRepeated()) {
            ObjectNode list = JsonNodeFactory.instance.objectNode().put("type", "array");
            list.set("items", single(field));
            return list;
        }
        return single(field);
    }

    private ObjectNode single(FieldDescriptor field) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        return switch (field.getType()) {
            case BOOL -> schema.put("type", "boolean");
            case INT32, SINT32, UINT32 -> schema.put("type", "integer");
            case INT64, SINT64, UINT64 -> schema.put("type", "string").put("format", "int64");
            case FLOAT, DOUBLE -> schema.put("type", "number");
            case STRING -> schema.put("type", "string");
            case BYTES ->
                RequestJson.isOfRecord(field)
                        ? schema.put("description", "Text. Requests can also contain JSON.")
                        : schema.put("type", "string").put("format", "byte");
            case ENUM -> {
                ArrayNode values = schema.put("type", "string").putArray("enum");
                for (EnumValueDescriptor value : field.getEnumType().getValues()) {
                    values.add(Names.ofEnum(value));
                }
                yield schema;
            }
            case MESSAGE -> {
                String text = TEXTS.get(field.getMessageType());
                yield text == null
                        ? reference(field.getMessageType())
                        : schema.put("type", "string").put("description", text);
            }
            default -> throw new IllegalStateException(field.getFullName() + " has a type without a schema");
        };
    }
}
