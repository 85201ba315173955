package io.holdfast.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ProducerRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Each input gives the records that its author meant, or a message with the line and the cause. */
class RecordInputTest {
    private static final InputDestination TO = new InputDestination("t", null, () -> 100_000);
    private static final LineForm KEYS = new LineForm(null, null, null, true);
    private static final LineForm PAIRS = new LineForm(null, ":", null, false);

    private final List<String> warnings = new ArrayList<>();

    private interface Form {
        RecordInput of(InputStream in) throws IOException;
    }

    private Form raw(LineForm form) {
        return in -> new RawInput(in, "f", form, TO, warnings::add);
    }

    private Form json() {
        return in -> new JsonInput(in, "f", TO, ZoneId.of("Asia/Tokyo"), warnings::add);
    }

    private Form csv(String... options) {
        return in ->
                new CsvInput(in, "f", CommandLine.populateCommand(new CsvOptions(), options), null, TO, warnings::add);
    }

    private static List<String> read(Form form, String text) {
        return read(form, text.getBytes(UTF_8));
    }

    private static List<String> read(Form form, byte[] bytes) {
        return read(form, new ByteArrayInputStream(bytes));
    }

    /** Records as KEY=VALUE with their headers, and problems, in the order of the input. */
    private static List<String> read(Form form, InputStream in) {
        List<String> all = new ArrayList<>();
        try {
            RecordInput input = form.of(in);
            for (RecordInput.Entry entry = input.next(); entry != null; entry = input.next()) {
                entry.records().forEach(record -> all.add(text(record)));
                if (entry.problem() != null) {
                    all.add("line " + entry.line() + ": " + entry.problem());
                }
            }
        } catch (IOException e) {
            all.add("stop: " + e.getMessage());
        }
        return all;
    }

    private static String text(ProducerRecord record) {
        return text(record.key()) + "=" + text(record.value())
                + record.headers().stream()
                        .map(header -> " " + header.name() + ":" + text(header.value()))
                        .collect(Collectors.joining());
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "null" : new String(bytes, UTF_8);
    }

    private static void assertEachWayToSave(Form form, String clean, String... records) {
        for (String text : List.of(clean, clean.stripTrailing(), "\n" + clean.replace("\n", "\n\n"))) {
            for (String lineEnd : List.of("\n", "\r\n")) {
                for (String mark : List.of("", "\uFEFF")) {
                    for (var charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
                        String saved = mark + text.replace("\n", lineEnd);
                        assertThat(read(form, saved.getBytes(charset)))
                                .as("%s in %s", saved, charset)
                                .containsExactly(records);
                    }
                }
            }
        }
    }

    @Test
    void shouldReadKeysAsEditorsSaveThem() {
        assertEachWayToSave(raw(KEYS), "a\n \t\nmüller 😀\n", "a=null", "müller 😀=null");
        assertThat(read(raw(KEYS), "\uFEFFa\r\n\uFEFFb\r\n")).containsExactly("a=null", "b=null");
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldReportKeysThatMayMissTheirRecords() {
        assertThat(read(raw(KEYS), "a\rb\r")).singleElement().asString().contains("line 1", "carriage return");
        assertThat(read(raw(KEYS), "a \nü\nö\n".getBytes(ISO_8859_1))).hasSize(3);
        assertThat(warnings).hasSize(2);
        assertThat(warnings.toString()).contains("line 1: the key starts or ends", "line 2: the key is not UTF-8");
    }

    @Test
    void shouldFailALineWithoutItsSeparator() {
        assertThat(read(raw(PAIRS), "a:1:2\nb\n\n:\n"))
                .containsExactly("a=1:2", "line 2: it has no key separator ':'", "=");
        assertThat(read(raw(new LineForm(null, null, " ", false)), "a\n"))
                .containsExactly("line 1: it has no id separator ' '");
        assertThat(read(raw(new LineForm(null, "\\t", null, false)), "a\t1\n").get(0))
                .contains("--key-separator $'\\t'");
        assertThat(read(raw(new LineForm(null, "\t", null, false)), " \n\t\n")).containsExactly("=");
        assertThat(read(raw(new LineForm("other", ":", null, false)), "a:1\nb\n"))
                .containsExactly("a=1", "other=b");
    }

    @Test
    void shouldKeepValuesExactAndKeysClean() {
        assertThat(read(raw(PAIRS), "\uFEFFa:\uFEFF1\r\n")).containsExactly("a=\uFEFF1\r");
        assertThat(warnings).singleElement().asString().contains("carriage return");
        for (byte[] saved : List.of("\uFEFFa:1\n".getBytes(UTF_16LE), "a:1\n".getBytes(UTF_16BE))) {
            assertThat(read(raw(PAIRS), saved)).singleElement().asString().contains("stop", "UTF-16");
        }
    }

    @Test
    void shouldReadJsonAsEditorsSaveIt() {
        assertEachWayToSave(json(), "{\"key\":\"ü\",\"value\":\"a\"}\n \t\n{\"value\":\"b\"}\n", "ü=a", "null=b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"key":9007199254740993,"value":{"n":18446744073709551615,"p":1.10}} | 9007199254740993={"n":18446744073709551615,"p":1.10}
            {"keyBase64":"YQ==","value":[true,null,"😀"]}                       | a=[true,null,"😀"]
            {"key":null,"key_base64":"YQ==","value":"","offset":4,"partition":9} | a=
            {"headers":[{"name":"a","value":null},{"name":"a","value":""}]}      | null=null a:null a:
            {"headers":[{"name":"a","valueBase64":"Yg=="},{"name":"c","value":1}]} | null=null a:b c:1
            {"ttl":"90s","priority":7,"messageId":"m"} | null=null holdfast-ttl-ms:90000 holdfast-priority:7 holdfast-message-id:m
            {"records":[{"value":"a"}],"partition":0}                            | null=a
            """)
    void shouldTakeTheJsonOfHttpAndOfConsume(String line, String record) {
        assertThat(read(json(), line)).containsExactly(record);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"headers":"trace=1"}                       | 'headers' must be a list
            {"headers":{"trace":"1"}}                   | 'headers' must be a list
            {"headers":7}                               | 'headers' must be a list
            {"headers":[["trace","1"]]}                 | 'headers' must be a list
            {"headers":[{"key":"trace","value":"1"}]}   | 'headers' must be a list
            {"headers":[{"name":"trace","val":"1"}]}    | val
            {"value":"a","value":"b"}                   | Duplicate
            {"value":"a","value_base64":"Yg=="}         | only one of
            {"value":"\\ud800"}                         | half of a character
            {"value":"a"} {"value":"b"}                 | correct the JSON in column
            {"value":                                   | jq -c
            [{"value":"a"}]                             | jq -c
            {"time":"soon"}                             | soon
            {"priority":10}                             | 0 to 9
            {"records":[{}],"expectedOffset":1}         | expectedOffset
            {"records":["a"]}                           | list of objects
            """)
    void shouldFailWrongJsonByItsLine(String line, String cause) {
        assertThat(read(json(), "\n" + line))
                .singleElement()
                .asString()
                .startsWith("line 2: ")
                .contains(cause);
    }

    @Test
    void shouldNameTheZoneOfTimesWithoutOne() {
        assertThat(read(json(), "{\"deliverAt\":\"1970-01-01T00:00:01Z\",\"ttl\":\"1d\"}"))
                .containsExactly("null=null holdfast-ttl-ms:86400000 holdfast-deliver-at-ms:1000");
        assertThat(warnings).isEmpty();

        assertThat(read(json(), "{\"deliverAt\":\"1970-01-01 09:01\"}\n".repeat(2)))
                .hasSize(2)
                .containsOnly("null=null holdfast-deliver-at-ms:60000");
        assertThat(warnings).singleElement().asString().contains("Asia/Tokyo");
    }

    @Test
    void shouldNameALegacyEncoding() {
        assertThat(read(json(), "{\"value\":\"ü\"}".getBytes(ISO_8859_1)).get(0))
                .contains("line 1", "UTF-8");
        assertThat(read(csv(), "a\nü\nb".getBytes(ISO_8859_1)).toString()).contains("line 2", "UTF-8", "\"b\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {",", ";", "\t", "|"})
    void shouldReadCsvAsSpreadsheetsSaveIt(String separator) {
        String rows = "ID~\"a,;b\"~ n~\n007~\"ü \"\"~\"\"\"~ 1.50 ~\n~~~\n\"8\"~~\"\"~\n".replace("~", separator);
        String inJson = separator.replace("\t", "\\t");
        for (String start : List.of("", "sep=" + separator + "\n", "\"sep=" + separator + "\"\n")) {
            assertEachWayToSave(
                    csv("--key-column", "id"),
                    start + rows + "9~x~y~\"\"\n".replace("~", separator),
                    "007={\"ID\":\"007\",\"a,;b\":\"ü \\\"" + inJson + "\\\"\",\"n\":\" 1.50 \"}",
                    "8={\"ID\":\"8\",\"a,;b\":\"\",\"n\":\"\"}",
                    "9={\"ID\":\"9\",\"a,;b\":\"x\",\"n\":\"y\"}");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void shouldCountLinesInQuotes(String end) {
        assertThat(read(csv(), "\nsep=,\na,b\n1,\"x\n\ny\"\n\n2\n3,4,5\n,6".replace("\n", end)))
                .containsExactly(
                        "null={\"a\":\"1\",\"b\":\"x~~y\"}"
                                .replace("~", end.replace("\r", "\\r").replace("\n", "\\n")),
                        "line 8: it has 1 columns, but the header (the first row) has 2",
                        "line 9: it has 3 columns, but the header (the first row) has 2",
                        "null={\"a\":\"\",\"b\":\"6\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a,b,a/1,2,3     | repeats 'a' in columns 1 and 3
            a,,b/1,2,3      | line 2: column 2 has a value
            a;b,c/1;2       | --csv-separator
            Report/a;b      | line 2: it has a separator
            Report/a,b      | line 2: it has 2 columns
            a,b/a,b         | line 2: it repeats the header
            a,b/1,"2/3,4    | line 2 and later lines were not sent
            a,b/1,"2"x/3,4  | line 2 and later lines were not sent
            """)
    void shouldNotGuessAtWrongCsv(String rows, String cause) {
        assertThat(read(csv(), rows.replace('/', '\n')))
                .singleElement()
                .asString()
                .contains(cause);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "March/Shop/id,name/1,Ann",
                "March/Shop//id;name/1;Ann/Total",
                "March,/Shop,/,/id,name/1,Ann",
                "March,2026/Shop,Rome/id,name,city/1,Ann,Rome"
            })
    void shouldSendNothingOfAFileWithATitle(String rows) {
        assertThat(read(csv(), rows.replace('/', '\n')))
                .singleElement()
                .asString()
                .startsWith("stop: remove any title");
    }

    @Test
    void shouldDropTheBlanksOfATypedFile() {
        assertEachWayToSave(
                csv("--key-column", "id"),
                "name, id, \"city,state\"\nAnn , 7, \"Rome, GA\"\nTom, 8, \n",
                "7={\"name\":\"Ann\",\"id\":\"7\",\"city,state\":\"Rome, GA\"}",
                "8={\"name\":\"Tom\",\"id\":\"8\",\"city,state\":\"\"}");
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldWarnOnceOfBlanksThatItKeeps() {
        assertThat(read(csv("--key-column", "b"), "a,b\n1, 2\n3, 4\n"))
                .hasSize(2)
                .allMatch(record -> record.startsWith(" "));
        assertThat(warnings).singleElement().asString().contains("blanks");
    }

    @Test
    void shouldKeepNumbersAsTheyAreWritten() {
        String numbers = "[0.00000001,0.00000000,1e3,1.50E-2,-0,-0.0,123456789012345678901234567890]";
        assertThat(read(json(), "{\"value\":" + numbers + "}")).containsExactly("null=" + numbers);
    }

    @Test
    void shouldFollowTheOptionsForCsv() {
        assertThat(read(csv("--columns", "a,b", "--csv-separator", "tab", "--key-column", "b"), "1,5\t2\n3\t\n"))
                .containsExactly("2={\"a\":\"1,5\",\"b\":\"2\"}", "line 2: its key column 'b' is empty");
        assertThat(read(csv("--key-column", "c"), "a,b\n").get(0)).contains("[a, b], but not 'c'");
        assertThat(read(csv("--key-column", "c"), "")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {"a/|x|at most 100000 bytes", "a/\"|/|at most 100000 bytes", "a/|,|at most 16384 columns"})
    void shouldStopAtARowWithoutEnd(String start, char repeated, String cause) {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return repeated == '/' ? '\n' : repeated;
            }

            @Override
            public int read(byte[] into, int from, int length) {
                Arrays.fill(into, from, from + length, (byte) read());
                return length;
            }
        };
        InputStream first = new ByteArrayInputStream(start.replace('/', '\n').getBytes(UTF_8));
        assertThat(read(csv(), new SequenceInputStream(first, endless)))
                .singleElement()
                .asString()
                .contains("line 2", cause);
    }
}
