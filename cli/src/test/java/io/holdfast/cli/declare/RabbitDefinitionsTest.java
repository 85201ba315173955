package io.holdfast.cli.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.client.Binding;
import io.holdfast.client.Exchange;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.node.config.ConfigException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The JSON of these tests has ' in place of ". */
class RabbitDefinitionsTest {
    private static RabbitDefinitions parse(String json, String namespace) {
        String text = json.replace('\'', '"');
        assertThat(RabbitDefinitions.recognizes(text)).isTrue();
        return RabbitDefinitions.parse(text, "f", namespace);
    }

    private static QueueDeclaration queue(RabbitDefinitions definitions, String name) {
        return definitions.declarations().queues().get(new Name("/", name));
    }

    @Test
    void shouldFoldPoliciesWithRabbitsPrecedence() {
        RabbitDefinitions read = parse("""
                {'policies': [
                  {'name': 'all', 'pattern': '', 'apply-to': 'all', 'priority': 0, 'definition':
                    {'message-ttl': 500, 'max-length': 10, 'dead-letter-exchange': 'dead', 'overflow': 'reject-publish',
                     'alternate-exchange': 'rest'}},
                  {'name': 'mirrored', 'pattern': 'ha$', 'apply-to': 'queues', 'priority': 2,
                   'definition': {'ha-mode': 'all', 'expires': 9000, 'dead-letter-routing-key': 'alone'}}],
                 'parameters': [{'component': 'operator_policy', 'name': 'cap',
                   'value': {'pattern': '^plain', 'apply-to': 'queues', 'definition': [['max-length', 7]]}}],
                 'exchanges': [{'name': 'e', 'type': 'topic', 'arguments': []}],
                 'queues': [
                  {'name': 'plain', 'arguments': {}},
                  {'name': 'own', 'arguments':
                    {'x-message-ttl': 900, 'x-max-length': 3, 'x-dead-letter-exchange': '', 'x-overflow': 'drop-head'}},
                  {'name': 'classic.ha'},
                  {'name': 'quorum.ha', 'type': 'rabbit_quorum_queue', 'arguments': {'x-overflow': 'drop-head'}}]}
                """, null);

        assertThat(queue(read, "plain").arguments())
                .containsEntry("x-max-length", 7L)
                .containsOnlyKeys("x-message-ttl", "x-max-length", "x-dead-letter-exchange", "x-overflow");
        assertThat(queue(read, "own").arguments())
                .isEqualTo(Map.of(
                        "x-message-ttl",
                        500L,
                        "x-max-length",
                        3L,
                        "x-dead-letter-exchange",
                        "",
                        "x-overflow",
                        "drop-head"));
        assertThat(queue(read, "own").presetArguments()).containsExactly("x-message-ttl");
        assertThat(queue(read, "classic.ha").arguments()).isEqualTo(Map.of("x-expires", 9000L));
        assertThat(queue(read, "quorum.ha").arguments())
                .containsEntry("x-queue-type", "quorum")
                .containsEntry("x-overflow", "reject-publish")
                .doesNotContainKey("x-expires");
        assertThat(read.declarations().exchanges().get(new Name("/", "e")).arguments())
                .isEqualTo(Map.of("alternate-exchange", "rest"));
    }

    @Test
    void shouldNameWhatItLeavesOutAndShowNoSecret() {
        RabbitDefinitions read = parse("""
                {'rabbit_version': '3.13.7',
                 'users': [{'name': 'app user', 'password_hash': 'SECRET'}],
                 'vhosts': [{'name': '/', 'metadata': {'default_queue_type': 'undefined'}}],
                 'permissions': [{'user': 'app user', 'vhost': 'my shop', 'configure': '^a.*', 'write': '.*', 'read': ''}],
                 'topic_permissions': [{'user': 'app user', 'vhost': '/', 'exchange': 'amq.topic'}],
                 'parameters': [{'vhost': '/', 'component': 'shovel', 'name': 's', 'value': {'src-uri': 'amqp://u:SECRET@h'}}],
                 'global_parameters': [{'name': 'cluster_name', 'value': 'c'}, {'name': 'mqtt_default_vhosts', 'value': {}}],
                 'policies': [
                  {'vhost': '/', 'name': 'p', 'pattern': '.*', 'definition': {'federation-upstream-set': 'all'}},
                  {'vhost': '/', 'name': 'tie', 'pattern': 'kept', 'definition': {}}],
                 'later': [1],
                 'exchanges': [
                  {'vhost': '/', 'name': 'ring', 'type': 'x-consistent-hash'},
                  {'vhost': '/', 'name': 'wait', 'type': 'x-delayed-message', 'arguments': {'x-delayed-type': 'fanout'}}],
                 'queues': [
                  {'vhost': '/', 'name': 'kept', 'arguments': {'x-queue-type': 'undefined'}},
                  {'vhost': '/', 'name': 'log', 'arguments': {'x-queue-type': 'stream'}},
                  {'vhost': '/', 'name': 'reply', 'durable': false, 'auto_delete': true}],
                 'bindings': [
                  {'vhost': '/', 'source': 'wait', 'destination': 'kept', 'destination_type': 'queue', 'routing_key': 'k'},
                  {'vhost': '/', 'source': 'ring', 'destination': 'kept', 'destination_type': 'queue'},
                  {'vhost': '/', 'source': 'wait', 'destination': 'log', 'destination_type': 'queue'},
                  {'vhost': '/', 'source': 'wait', 'destination': 'amq.gen-1', 'destination_type': 'queue'}]}
                """, null);

        assertThat(read.declarations().queues().values()).containsExactly(QueueDeclaration.of("kept"));
        assertThat(read.declarations().exchanges().values())
                .singleElement()
                .matches(one -> one.delayed() && one.type() == Exchange.Type.FANOUT);
        assertThat(read.declarations().bindings()).containsExactly(Binding.toQueue("wait", "kept", "k"));
        assertThat(read.leftOut()).hasSize(12);
        assertThat(String.join("\n", read.leftOut()))
                .contains(
                        "exchange ring and its bindings: Holdfast has no type x-consistent-hash",
                        "queue log and its bindings: it is a stream",
                        "queue reply and its bindings: nothing to do",
                        "queue amq.gen-1: the file lacks the queue",
                        "policy tie, for names that policy p also matches",
                        "federation-upstream-set of policy p: Holdfast has no federation",
                        "shovel s: keep it",
                        "holdfast user create 'app user' --password-prompt",
                        "configure '^a.*'",
                        "--queue NAME --namespace 'my shop', with",
                        "topic permissions of app user",
                        "global parameter mqtt_default_vhosts",
                        "the section later")
                .doesNotContain("SECRET");
    }

    @Test
    void shouldPutOneVirtualHostWhereItIsWanted() {
        String unnamed = "{'rabbit_version': '3.12.1', 'queues': [{'name': 'q'}]}";
        String named = "{'original_vhost_name': 'shop', 'default_queue_type': 'quorum', 'queues': [{'name': 'q'}]}";
        String cluster = """
                {'vhosts': [{'name': 'a'}, {'name': 'b'}, {'name': 'empty'}],
                 'queues': [{'vhost': 'a', 'name': 'q'}, {'vhost': 'b', 'name': 'q'}]}""";

        assertThat(parse(unnamed, null).declarations().queues()).containsOnlyKeys(new Name("/", "q"));
        assertThat(parse("// saved\n{'policies': [{'vhost': 'old', 'name': 'p', 'pattern': ''}]}", null)
                        .declarations()
                        .namespaces())
                .containsExactly("old");
        assertThat(parse(named, null).declarations().queues()).containsOnlyKeys(new Name("shop", "q"));
        assertThat(queue(parse(named, "/"), "q").presetArguments()).containsExactly("x-queue-type");
        assertThat(parse(cluster, null).declarations().namespaces()).containsExactly("a", "b", "empty");
        assertThat(parse(cluster, "b").declarations().queues()).containsOnlyKeys(new Name("b", "q"));
        assertThatThrownBy(() -> parse(cluster, "c")).hasMessage("f: it has no virtual host 'c'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'queues': [{'name': 'q'}                                 | f, line 1: not valid JSON
            {'queues': []} {'queues': []}                             | not valid JSON
            {'queues': [], 'queues': []}                              | Duplicate
            {'queues': [{}]}                                          | f: queues, entry 1: name is missing
            {'queues': ['q']}                                         | f: queues, entry 1: expected entries
            {'vhosts': [], 'queues': [{'name': 'q'}]}                 | vhost is missing
            {'queues': [{'name': 'q'}, {'name': 'q', 'durable': 0}]}  | queue q is declared twice
            {'policies': [{'name': 'p', 'pattern': '('}]}             | regular expression of Java
            {'policies': [{'name': 'p', 'pattern': '[[:digit:]]'}]}   | regular expression of Java
            {'bindings': [{'destination_type': 'stream'}]}            | expected queue or exchange
            """)
    void shouldNameWhatIsWrong(String json, String message) {
        assertThatThrownBy(() -> parse(json, null))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void shouldGiveUpOnAPatternThatTakesTooLong() {
        String json = "{'policies': [{'name': 'p', 'pattern': '(.*a){20}b'}], 'queues': [{'name': '%s'}]}";

        assertThatThrownBy(() -> parse(json.formatted("a".repeat(200)), null)).hasMessageContaining("simplify");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"namespaces\": {\"/\": {\"bindings\": []}}}",
                "{\"roles\": {}, \"namespaces\": {\"/\": {\"bindings\": []}}}",
                "topics: {\"queues\": []}",
                "{}"
            })
    void shouldLeaveHoldfastsOwnFilesAlone(String text) {
        assertThat(RabbitDefinitions.recognizes(text)).isFalse();
    }
}
