package io.holdfast.node.schema.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaTest {
    private static final String DRAFT_4 = "'$schema':'http://json-schema.org/draft-04/schema#',";
    private static final String DRAFT_2020 = "'$schema':'https://json-schema.org/draft/2020-12/schema',";
    private static final String CLOSED = "'additionalProperties':false";
    private static final String WITH_A = "'properties':{'a':{'type':'string'}}";

    @Test
    void shouldIgnoreWhiteSpaceAndNormalizeTheOrder() {
        ParsedSchema schema = parse("\uFEFF{ 'required': ['b', 'a'],\r\n 'const': {'required': ['b', 'a']} }\r\n");

        assertThat(schema.text()).isEqualTo(json("{'required':['b','a'],'const':{'required':['b','a']}}"));
        assertThat(schema.normalizedText()).isEqualTo(json("{'const':{'required':['b','a']},'required':['a','b']}"));
        assertThat(parse("{'enum':[1]}").indentedText()).isEqualTo(json("{\n  'enum': [\n    1\n  ]\n}"));
    }

    @Test
    void shouldCompareContentModels() {
        narrows("{}", "{" + WITH_A + "}", "a", "open content model");
        narrows("{" + WITH_A + "," + CLOSED + "}", "{" + CLOSED + "}", "a", "closed content model");
        narrows("{}", "{" + CLOSED + "}", "*", "additionalProperties");
        narrows("{" + WITH_A + "}", "{" + WITH_A + ",'required':['a']}", "a", "required");
        narrows(
                "{'patternProperties':{'^a':{'type':'string'}}," + CLOSED + "}",
                "{" + WITH_A + "," + CLOSED + "}",
                "^a",
                "closed");
        narrows("{'items':[{'type':'number'}]}", "{'items':[{'type':'integer'}]}", "[0]", "type number");
        narrows("{}", "{'dependencies':{'a':['b']}}", "b", "together with a");
        narrows("{}", "{'contains':{'const':1}}", "", "contains");
        narrows("{}", "{'propertyNames':{'maxLength':1}}", "", "propertyNames");
        same("{'properties':{'a':{'default':1}}}", "{'properties':{'a':{'default':1}},'required':['a']}");
    }

    @Test
    void shouldCompareValues() {
        narrows("{'enum':[1,2]}", "{'const':1.0}", "", "value 2");
        narrows("{'type':'string'}", "{'enum':['a']}", "", "enum");
        narrows("{'minimum':1}", "{'exclusiveMinimum':1}", "", "exclusiveMinimum 1");
        narrows("{'maxLength':3}", "{'maxLength':2}", "", "maxLength 2, and the writer has 3");
        narrows("{'multipleOf':0.1}", "{'multipleOf':0.3}", "", "multipleOf");
        narrows("{}", "{'pattern':'a'}", "", "pattern");
        same("{'title':'a','format':'date'}", "true");
    }

    @Test
    void shouldCompareCombinations() {
        narrows(
                "{'oneOf':[{'type':'null'},{'type':'string'}]}",
                "{'oneOf':[{'type':'string'}]}",
                "",
                "lacks the writer's type null");
        narrows("{'allOf':[{'minimum':1}]}", "{'allOf':[{'maximum':2},{'minimum':1}]}", "", "maximum");
        narrows("{'not':{'type':'integer'}}", "{'not':{'type':'number'}}", "", "'not'");
        narrows("{}", "{'if':{'minimum':1},'then':{'maximum':2}}", "", "'if'");
        same("{'type':['null','string']}", "{'anyOf':[{'type':'string'},{'type':'null'}]}");
        String combined = "{" + DRAFT_2020 + "'allOf':[{" + WITH_A + "}],'unevaluatedProperties':false}";
        narrows("{" + WITH_A + "}", combined, "", "unevaluatedProperties");
        assertThat(parse(combined.replace(WITH_A, ""))
                        .problemsReading(parse(combined.replace(WITH_A, "'properties':{'a':true}"))))
                .isNotEmpty();
    }

    @Test
    void shouldNotTakeOneOfForAnyOf() {
        String any = "{'anyOf':[{'minimum':1},{'maximum':2}]}";
        String nested = "{'oneOf':[{'type':'null'}," + any + "]}";

        narrows(any, any.replace("anyOf", "oneOf"), "", "several branches");
        same(nested, nested);
        same("{'anyOf':[{'type':'null'}]}", "{'oneOf':[{'type':'null'}]}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'anyOf':[{'type':'integer'},{'type':'number'}]} | {'oneOf':[{'type':'integer'},{'type':'number'}]} | branches 1 and 2
            {'type':'integer'} | {'oneOf':[{'type':'integer'},{'type':'number'}]} | branches 1 and 2
            {'oneOf':[{'maxLength':2,'type':'string'}]} | {'oneOf':[{'maxLength':2},{'minLength':2}]} | branches 1 and 2
            {'oneOf':[{'enum':[1]},{'enum':[2]}]} | {'oneOf':[{'enum':[1,2]},{'enum':[2]}]} | branches 1 and 2
            {'items':{'const':1}} | {'items':{'anyOf':[false,{'oneOf':[{'const':1},{'minimum':1}]}]}} | branches 1 and 2
            {'type':'object','required':['a']} | {'oneOf':[{'required':['a']},{'type':'object'}]} | branches 1 and 2
            {'type':'string','pattern':'^x[0-9]y$'} | {'oneOf':[{'type':'string','pattern':'^x[0-9]y$'},{'pattern':'7','type':'string'}]} | branches 1 and 2
            {'type':'object','required':['a']} | {'oneOf':[{'type':'object','required':['a']},{'type':'object','required':['b']}]} | branches 1 and 2
            {'patternProperties':{'^ab':true},'additionalProperties':false} | {'patternProperties':{'^a':{'type':'null'}}} | open content
            """)
    void shouldRefuseOverlappingParts(String writer, String reader, String reason) {
        assertThat(parse(reader).problemsReading(parse(writer)))
                .singleElement()
                .satisfies(problem -> assertThat(problem.reason()).contains(reason));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'object','required':['k'],'properties':{'k':{'const':1}}} | {'type':'object','properties':{'k':{'const':2}}}
            {'type':'object','properties':{'a':{}},'additionalProperties':false} | {'type':'object','required':['b']}
            {'type':'object','required':['a']},{'type':'object','required':['b']} | {'type':'null'}
            {'allOf':[{'type':'string'},{'minLength':1}]} | {'anyOf':[{'type':'null'},{'enum':[1]}]}
            """)
    void shouldAcceptANewBranchForOtherValues(String old, String added) {
        assertThat(parse("{'oneOf':[" + added + "," + old + "]}").problemsReading(parse("{'oneOf':[" + old + "]}")))
                .isEmpty();
    }

    @Test
    void shouldAcceptAChangeBesideAnUnchangedOneOf() {
        String schema = "{'properties':{'n':{'type':'number'}},'oneOf':[{'required':['a']},{'required':['b']}]}";

        narrows(schema, schema.replace("number", "integer"), "n", "type integer");
    }

    @Test
    void shouldAcceptNoCombinationThatRefusesAValueOfTheWriter() {
        List<String> plain = List.of(
                "{}",
                "{'type':'integer'}",
                "{'type':'number','minimum':2}",
                "{'maximum':2}",
                "{'enum':[2,'a']}",
                "{'type':['string','null'],'maxLength':1}",
                "{'type':'array','items':{'type':'null'}}",
                "{'type':'object','required':['a']," + WITH_A + "}");
        List<String> texts = new ArrayList<>(plain);
        for (int i = 0; i < plain.size(); i++) {
            texts.add("{'not':" + plain.get(i) + "}");
            for (String other : plain.subList(0, i)) {
                for (String keyword : List.of("allOf", "anyOf", "oneOf")) {
                    texts.add("{'" + keyword + "':[" + plain.get(i) + "," + other + "]}");
                }
            }
        }
        List<ParsedSchema> schemas = texts.stream().map(JsonSchemaTest::parse).toList();
        List<List<String>> valid = schemas.stream()
                .map(schema -> Stream.of(
                                "null true 0 0.5 2 2.5 3 '' 'a' 'ab' [] [null] [1] {} {'a':'b'} {'a':1}".split(" "))
                        .filter(value -> catchThrowable(() -> schema.encode(json(value), "")) == null)
                        .toList())
                .toList();

        List<String> wrong = new ArrayList<>();
        for (int reader = 0; reader < texts.size(); reader++) {
            for (int writer = 0; writer < texts.size(); writer++) {
                boolean isAccepted =
                        schemas.get(reader).problemsReading(schemas.get(writer)).isEmpty();
                if (isAccepted ? !valid.get(reader).containsAll(valid.get(writer)) : reader == writer) {
                    wrong.add(texts.get(reader) + " reads " + texts.get(writer));
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void shouldCompareAcrossDrafts() {
        same("{" + DRAFT_4 + "'maximum':1,'exclusiveMaximum':true}", "{'exclusiveMaximum':1}");
        same(
                "{'items':[{'type':'null'}],'additionalItems':false}",
                "{" + DRAFT_2020 + "'prefixItems':[{'type':'null'}],'items':false}");
        same("{" + CLOSED + "}", "{" + DRAFT_2020 + "'unevaluatedProperties':false}");
        String besideReference = "'$ref':'#/$defs/a','maximum':1,'$defs':{'a':{'type':'number'}}}";
        narrows("{" + besideReference, "{" + DRAFT_2020 + besideReference, "", "maximum");
    }

    @Test
    void shouldCompareRecursiveSchemas() {
        String tree =
                "{'type':'object','properties':{'next':{'oneOf':[{'type':'null'},{'$ref':'#'}]},'n':{'type':'number'}}}";

        narrows(tree, tree.replace("number", "integer"), "n", "type integer");
    }

    @Test
    void shouldFollowReferences() {
        String order =
                json("{'$id':'shop/order','properties':{'lines':{'items':{'$ref':'line.json#/definitions/a%20b'}}}}");
        String line = json(
                "{'definitions':{'a b':{'properties':{'n':{'$ref':'#count'}}},'c':{'$id':'#count','type':'integer'}}}");
        ParsedSchema schema = JsonSchema.parse(order, Map.of("line.json", line));
        ParsedSchema wider = JsonSchema.parse(order, Map.of("line.json", line.replace("integer", "number")));

        assertThat(schema.problemsReading(wider))
                .extracting(Incompatibility::field)
                .containsExactly("lines[].n");
        assertThat(schema.encode(json("{ 'lines': [{'n': 1}] }\r\n"), ""))
                .asString(UTF_8)
                .isEqualTo(json("{'lines':[{'n':1}]}"));
        refused(
                () -> schema.encode(json("{'lines':[{},{'n':'x'}]}"), ""),
                "lines[1].n: string found, integer expected");
    }

    @Test
    void shouldLoadNoFile(@TempDir Path directory) throws IOException {
        URI file = Files.writeString(directory.resolve("other.json"), "false").toUri();

        refused(() -> parse("{'$ref':'" + file + "'}"), "is not in the schema or its references");
        assertThat(parse("{'$schema':'" + file + "'}").encode("1", ""))
                .asString(UTF_8)
                .isEqualTo("1");
    }

    @Test
    void shouldDecodeAnyJsonExactly() {
        ParsedSchema schema = parse("{'type':'string'}");

        assertThat(schema.decode(UTF_8.encode("[ 9007199254740993,\n 1.10, 1e400 ]")))
                .isEqualTo("[9007199254740993,1.10,1e400]");
        refused(() -> schema.decode(UTF_8.encode("{} {}")), "more text follows");
        refused(() -> schema.decode(UTF_8.encode("[".repeat(10_000))), "levels of nesting");
        refused(() -> schema.decode(ByteBuffer.wrap(new byte[] {-1})), "UTF-8");
    }

    @Test
    void shouldRefuseBadSchemas() {
        refused(() -> parse("{\n'type':}"), "line 2");
        refused(() -> parse("'string'"), "expected a schema");
        refused(() -> parse("{'properties':{'a':{'type':'int'}}}"), "properties.a.type: expected one of");
        refused(() -> parse("{'multipleOf':1e-999999999}"), "exponent");
        refused(() -> parse("{'not':".repeat(10_000)), "levels of nesting");
        refused(parse("{'pattern':'('}")::checkNew, "Unclosed group");
    }

    @Test
    void shouldLimitTheWork() {
        ParsedSchema doubling = chain(40, "{'allOf':[NEXT,NEXT]}");

        assertThat(doubling.problemsReading(chain(40, "{'allOf':[NEXT,NEXT]}"))).isEmpty();
        refused(() -> doubling.encode("1", ""), "too complex");
        refused(() -> chain(300, "NEXT").problemsReading(parse("{}")), "levels of nesting");
        refused(() -> parse("{'anyOf':[{'$ref':'#'}]}").encode("1", ""), "levels of the schema");
        refused(() -> parse("{'pattern':'(.*a){20}b'}").encode(json("'" + "a".repeat(99) + "'"), ""), "too many steps");
        assertThat(parse("{'pattern':'" + "(a|[0-9]|c)".repeat(20) + "'}").encode(json("'" + "a".repeat(20) + "'"), ""))
                .hasSize(22);
    }

    @Test
    @Timeout(60)
    void shouldLimitTheWorkForAllBranchesTogether() {
        String numbers = IntStream.range(0, 2000).mapToObj(Integer::toString).collect(Collectors.joining(","));
        ParsedSchema reader = parse("{'oneOf':[{'type':'string'},{'enum':[" + numbers + "]}]}");

        assertThat(reader.problemsReading(chain(40, "{'allOf':[NEXT,NEXT]}"))).isEmpty();
    }

    private static ParsedSchema chain(int length, String link) {
        String links = IntStream.range(0, length)
                .mapToObj(i -> "'d" + i + "':" + link.replace("NEXT", "{'$ref':'#/$defs/d" + (i + 1) + "'}"))
                .collect(Collectors.joining(","));
        return parse("{'$ref':'#/$defs/d0','$defs':{" + links + ",'d" + length + "':{'type':'string'}}}");
    }

    private static void narrows(String wide, String narrow, String field, String reason) {
        same(narrow, narrow);
        assertThat(parse(wide).problemsReading(parse(narrow))).as(wide).isEmpty();
        assertThat(parse(narrow).problemsReading(parse(wide)))
                .as(narrow)
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.field()).isEqualTo(field);
                    assertThat(problem.reason()).contains(reason);
                });
    }

    private static void same(String one, String other) {
        assertThat(parse(one).problemsReading(parse(other))).as(one).isEmpty();
        assertThat(parse(other).problemsReading(parse(one))).as(other).isEmpty();
    }

    private static void refused(Runnable action, String message) {
        assertThatThrownBy(action::run).isInstanceOf(SchemaException.class).hasMessageContaining(message);
    }

    private static ParsedSchema parse(String text) {
        return JsonSchema.parse(json(text), Map.of());
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
