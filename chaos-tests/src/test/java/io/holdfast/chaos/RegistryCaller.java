package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import javax.net.ssl.SSLContext;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sends requests to the REST API of the schema registry. In all texts, an apostrophe stands for a quotation mark. */
public final class RegistryCaller {
    static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http;
    private final String url;
    private final Map<String, String> headers;

    public RegistryCaller(HttpClient http, String url, Map<String, String> headers) {
        this.http = http;
        this.url = url;
        this.headers = headers;
    }

    /** For node 1. */
    public static RegistryCaller secured(RunningCluster cluster, SSLContext tls, String authorization) {
        return new RegistryCaller(
                HttpsClients.builder(tls).build(),
                "https://" + cluster.schemaAddress(1),
                Map.of("Authorization", authorization));
    }

    /** The body of a registration. */
    public static ObjectNode schema(String format, String text) {
        return JSON.createObjectNode().put("schemaType", format).put("schema", text.replace('\'', '"'));
    }

    /** @param request a method and a path */
    public HttpResponse<String> send(String request, Object body) {
        int space = request.indexOf(' ');
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(url + request.substring(space + 1)))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(RunningCluster.PATIENCE)
                .method(
                        request.substring(0, space),
                        HttpRequest.BodyPublishers.ofString(body.toString().replace('\'', '"')));
        headers.forEach(builder::header);
        try {
            return HttpsClients.send(http, builder.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(request, e);
        }
    }

    JsonNode ok(String request, Object body) {
        HttpResponse<String> response = send(request, body);
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isEqualTo(200);
        return parse(response.body());
    }

    /** Returns the id. */
    int register(String subject, Object body) {
        return ok("POST /subjects/" + subject + "/versions", body)
                .required("id")
                .asInt();
    }

    void expect(String request, Object body, String json) {
        assertThat(ok(request, body)).as(request).isEqualTo(parse(json.replace('\'', '"')));
    }

    /** Returns the message. */
    String expectError(String request, Object body, int code) {
        HttpResponse<String> response = send(request, body);
        JsonNode error = parse(response.body());
        assertThat(error.path("error_code").asInt())
                .as("%s: %s", request, error)
                .isEqualTo(code);
        assertThat(Integer.toString(code)).startsWith(Integer.toString(response.statusCode()));
        return error.required("message").asString();
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JacksonException e) {
            throw new IllegalStateException(json, e);
        }
    }
}
