// Package holdfastavro writes and reads keys and values in Avro, with the schema registry. Values have the types of goavro.
package holdfastavro

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/linkedin/goavro/v2"

	holdfast "holdfast.invalid/client"
	pb "holdfast.invalid/client/holdfastv1"
	"holdfast.invalid/client/internal/registry"
)

// Serializer writes values of one schema. Goroutines can share it.
type Serializer struct {
	id     uint32
	codec  *goavro.Codec
	isBare bool
}

// NewSerializer registers the schema under a subject, such as TOPIC-value or TOPIC-key.
func NewSerializer(ctx context.Context, client *holdfast.Client, subject, schema string) (*Serializer, error) {
	codec, err := goavro.NewCodec(schema)
	if err != nil {
		return nil, err
	}
	version, err := registry.Register(ctx, client, subject, &pb.SchemaDefinition{Format: pb.SchemaFormat_SCHEMA_FORMAT_AVRO, Text: schema})
	if err != nil {
		return nil, err
	}
	return &Serializer{version.Id, codec, isBare(schema)}, nil
}

// Serialize fails if the value does not match the schema. A record of Avro is a map[string]any.
func (s *Serializer) Serialize(value any) ([]byte, error) {
	data, err := s.codec.BinaryFromNative(nil, value)
	if err != nil {
		return nil, err
	} else if s.isBare {
		_, size := binary.Varint(data)
		data = data[size:]
	}
	return append(registry.Frame(s.id), data...), nil
}

// isBare tells whether the whole value is bytes, which Confluent writes without their length.
func isBare(schema string) bool {
	var parsed any
	_ = json.Unmarshal([]byte(schema), &parsed) // goavro reports an invalid schema
	if object, isObject := parsed.(map[string]any); isObject {
		parsed = object["type"]
	}
	return parsed == "bytes"
}

// Deserializer reads each value with the schema that it was written with. Goroutines can share it.
type Deserializer struct {
	schemas registry.Cache[decoder]
}

type decoder func([]byte) (value any, rest []byte, err error)

// NewDeserializer returns a deserializer that gets each schema once.
func NewDeserializer(client *holdfast.Client) *Deserializer {
	return &Deserializer{registry.Cache[decoder]{Client: client, Format: pb.SchemaFormat_SCHEMA_FORMAT_AVRO, Parse: parse}}
}

// Deserialize returns the value of a key or value of a record.
func (d *Deserializer) Deserialize(ctx context.Context, data []byte) (any, error) {
	decode, data, err := d.schemas.Unframe(ctx, data)
	if err != nil {
		return nil, err
	}
	value, rest, err := decode(data)
	if err == nil && len(rest) > 0 {
		return nil, fmt.Errorf("the data does not match its schema: %d bytes are left", len(rest))
	}
	return value, err
}

// parse makes up for goavro's lack of references. It defines their types in empty arrays before the value.
func parse(schema *pb.GetSchemaResponse) (decoder, error) {
	var fields strings.Builder
	var emptyArrays []byte
	for i, reference := range schema.ResolvedReferences {
		fmt.Fprintf(&fields, `{"name": "reference%d", "type": {"type": "array", "items": %s}}, `, i, reference.Text)
		emptyArrays = binary.AppendVarint(emptyArrays, 0)
	}
	codec, err := goavro.NewCodec(fmt.Sprintf(`{"type": "record", "name": "HoldfastValue", "fields": [%s{"name": "value", "type": %s}]}`,
		&fields, schema.Schema.Definition.Text))
	lacksLength := isBare(schema.Schema.Definition.Text)
	return func(data []byte) (any, []byte, error) {
		prefix := append([]byte(nil), emptyArrays...)
		if lacksLength {
			prefix = binary.AppendVarint(prefix, int64(len(data)))
		}
		wrapper, rest, err := codec.NativeFromBinary(append(prefix, data...))
		if err != nil {
			return nil, nil, err
		}
		return wrapper.(map[string]any)["value"], rest, nil
	}, err
}
