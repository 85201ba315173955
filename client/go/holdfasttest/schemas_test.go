package holdfasttest_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/durationpb"

	holdfast "holdfast.invalid/client"
	"holdfast.invalid/client/holdfastavro"
	"holdfast.invalid/client/holdfastjson"
	"holdfast.invalid/client/holdfastproto"
	"holdfast.invalid/client/holdfasttest"
	pb "holdfast.invalid/client/holdfastv1"
	"holdfast.invalid/client/internal/registry"
)

const sale = `{"type": "record", "name": "Sale", "fields": [{"name": "id", "type": "long"}]}`

func testAvro(t *testing.T, node *holdfasttest.Node) {
	serializer, deserializer := must(holdfastavro.NewSerializer(background, node.Client, "avro-value", sale)), holdfastavro.NewDeserializer(node.Client)

	decoded, encoded := exchange(t, node, "avro", must(serializer.Serialize(map[string]any{"id": 1})), `{"id": 2}`)

	expect(t, []any{decoded, must(deserializer.Deserialize(background, encoded))}, `[{"id":1} map[id:2]]`)
	_, err := serializer.Serialize(map[string]any{"id": "one"})
	expect(t, err != nil, "true")
	for _, data := range []string{"", "plain text", "\x00\x00\x00\x00\x00", "\x00\xff\xff\xff\xff", string(encoded) + "x"} {
		if value, err := deserializer.Deserialize(background, []byte(data)); err == nil {
			t.Errorf("has read %q as %v", data, value)
		}
	}
	refund := must(registry.Register(background, node.Client, "refund", &pb.SchemaDefinition{
		Text:       `{"type": "record", "name": "Refund", "fields": [{"name": "sale", "type": "Sale"}]}`,
		References: []*pb.SchemaReference{{Name: "Sale", Subject: "avro-value"}}}))
	expect(t, must(deserializer.Deserialize(background, append(registry.Frame(refund.Id), 6))), "map[sale:map[id:3]]")
	expect(t, holdfastjson.NewDeserializer(node.Client).Deserialize(background, encoded, new(any)) != nil, "true")
	bare := must(must(holdfastavro.NewSerializer(background, node.Client, "bytes-value", `"bytes"`)).Serialize([]byte{1, 2}))
	expect(t, []any{bare[5:], must(deserializer.Deserialize(background, bare))}, "[[1 2] [1 2]]")
}

func testJSON(t *testing.T, node *holdfasttest.Node) {
	serializer := must(holdfastjson.NewSerializer(background, node.Client, "json-value", `{"type": "object", "required": ["id"]}`))
	var read struct{ ID int }

	decoded, encoded := exchange(t, node, "json", must(serializer.Serialize(map[string]int{"id": 1})), `{"id": 2}`)

	check(t, holdfastjson.NewDeserializer(node.Client).Deserialize(background, encoded, &read))
	_, err := serializer.Serialize(map[string]int{})
	expect(t, []any{decoded, read, err}, `[{"id":1} {2} the value does not match the schema: [(root): id is required]]`)
}

// The type is not the first of its file, which imports other files.
func testProtobuf(t *testing.T, node *holdfasttest.Node) {
	serializer := must(holdfastproto.NewSerializer(background, node.Client, "protobuf-value", &pb.MissedRecords{}))
	deserializer, read := holdfastproto.NewDeserializer(node.Client), &pb.MissedRecords{}

	decoded, encoded := exchange(t, node, "protobuf", must(serializer.Serialize(&pb.MissedRecords{Partition: &pb.TopicPartition{Topic: "a"}})),
		`{"from_offset": 2}`, "--schema-message", "MissedRecords")

	check(t, deserializer.Deserialize(background, encoded, read))
	expect(t, []any{strings.HasPrefix(decoded, `{"partition":{"topic":"a"`), read.FromOffset}, "[true 2]")
	_, err := serializer.Serialize(durationpb.New(0))
	expect(t, []any{err != nil, deserializer.Deserialize(background, encoded, &pb.Record{}) != nil}, "[true true]")
}

// exchange lets the command line decode a value, and encode another.
func exchange(t *testing.T, node *holdfasttest.Node, topic string, value []byte, json string, options ...string) (decoded string, encoded []byte) {
	run := func(input string, arguments ...string) string {
		command := exec.Command(os.Getenv("HOLDFAST_BIN"), append(arguments, topic, "--address", node.Address)...)
		for _, variable := range os.Environ() {
			if !strings.HasPrefix(variable, "HOLDFAST_") {
				command.Env = append(command.Env, variable)
			}
		}
		command.Stdin, command.Stderr = strings.NewReader(input), os.Stderr
		return string(must(command.Output()))
	}
	check(t, node.Client.EnsureTopic(background, topic, nil))
	must(node.Client.NewProducer(topic).Send(background, &pb.Record{Value: value}))
	decoded = strings.Join(strings.Fields(run("", "consume", "--decode")), "")
	run(json, append([]string{"produce", "--schema", topic + "-value"}, options...)...)
	check(t, node.Client.Read(background, &pb.FollowRequest{Topic: topic, StopAtEnd: true}, holdfast.Handler{
		Record: func(_ string, stored *pb.StoredRecord) error {
			encoded = stored.Record.Value
			return nil
		}}))
	return decoded, encoded
}
