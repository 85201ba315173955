// Package holdfastjson writes and reads keys and values in JSON, with a JSON Schema in the schema registry.
package holdfastjson

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/xeipuuv/gojsonschema"

	holdfast "holdfast.invalid/client"
	pb "holdfast.invalid/client/holdfastv1"
	"holdfast.invalid/client/internal/registry"
)

// Serializer writes values of one schema. Goroutines can share it.
type Serializer struct {
	id     uint32
	schema *gojsonschema.Schema
}

// NewSerializer registers the schema under a subject, such as TOPIC-value or TOPIC-key. It checks the keywords of drafts 4 to 7.
func NewSerializer(ctx context.Context, client *holdfast.Client, subject, schema string) (*Serializer, error) {
	// The registry comes first, because it refuses a $ref that the validator would load from a URL.
	version, err := registry.Register(ctx, client, subject, &pb.SchemaDefinition{Format: pb.SchemaFormat_SCHEMA_FORMAT_JSON, Text: schema})
	if err != nil {
		return nil, err
	}
	parsed, err := gojsonschema.NewSchema(gojsonschema.NewStringLoader(schema))
	if err != nil {
		return nil, err
	}
	return &Serializer{version.Id, parsed}, nil
}

// Serialize encodes the value as json.Marshal does. It fails if the result does not match the schema.
func (s *Serializer) Serialize(value any) ([]byte, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	result, err := s.schema.Validate(gojsonschema.NewBytesLoader(text))
	if err != nil {
		return nil, err
	} else if !result.Valid() {
		return nil, fmt.Errorf("the value does not match the schema: %v", result.Errors())
	}
	return append(registry.Frame(s.id), text...), nil
}

// Deserializer reads values of any JSON Schema. Goroutines can share it.
type Deserializer struct {
	schemas registry.Cache[struct{}]
}

// NewDeserializer returns a deserializer that looks up each schema once.
func NewDeserializer(client *holdfast.Client) *Deserializer {
	return &Deserializer{registry.Cache[struct{}]{Client: client, Format: pb.SchemaFormat_SCHEMA_FORMAT_JSON,
		Parse: func(*pb.GetSchemaResponse) (struct{}, error) { return struct{}{}, nil }}}
}

// Deserialize decodes a key or value of a record as json.Unmarshal does. It does not validate.
func (d *Deserializer) Deserialize(ctx context.Context, data []byte, into any) error {
	_, text, err := d.schemas.Unframe(ctx, data)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
