// Package holdfastproto writes and reads keys and values in Protobuf, with the schema registry.
package holdfastproto

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	holdfast "holdfast.invalid/client"
	pb "holdfast.invalid/client/holdfastv1"
	"holdfast.invalid/client/internal/registry"
)

var errNoIndexes = errors.New("the data does not name a message of its schema")

// Serializer writes messages of one type. Goroutines can share it.
type Serializer struct {
	name   protoreflect.FullName
	prefix []byte
}

// NewSerializer registers the file of the example's type under a subject, such as TOPIC-value or TOPIC-key.
// It registers each imported file under its path, except for the standard ones.
func NewSerializer(ctx context.Context, client *holdfast.Client, subject string, example proto.Message) (*Serializer, error) {
	if example == nil {
		return nil, errors.New("give a message of the type instead of nil")
	}
	message := example.ProtoReflect().Descriptor()
	version, err := register(ctx, client, subject, message.ParentFile())
	if err != nil {
		return nil, err
	}
	return &Serializer{message.FullName(), appendIndexes(registry.Frame(version.Id), message)}, nil
}

func register(ctx context.Context, client *holdfast.Client, subject string, file protoreflect.FileDescriptor) (*pb.SchemaVersion, error) {
	encoded, err := proto.Marshal(protodesc.ToFileDescriptorProto(file))
	if err != nil {
		return nil, err
	}
	definition := &pb.SchemaDefinition{Format: pb.SchemaFormat_SCHEMA_FORMAT_PROTOBUF, Text: base64.StdEncoding.EncodeToString(encoded)}
	for i := 0; i < file.Imports().Len(); i++ {
		imported := file.Imports().Get(i)
		if path := imported.Path(); !isStandard(path) {
			version, err := register(ctx, client, path, imported)
			if err != nil {
				return nil, fmt.Errorf("cannot register %s: %w", path, err)
			}
			definition.References = append(definition.References, &pb.SchemaReference{Name: path, Subject: path, Version: version.Version})
		}
	}
	return registry.Register(ctx, client, subject, definition)
}

func isStandard(path string) bool {
	return strings.HasPrefix(path, "google/protobuf/") || strings.HasPrefix(path, "google/type/") || strings.HasPrefix(path, "confluent/")
}

// appendIndexes writes the path to the message in its file. A single 0 stands for the first message.
func appendIndexes(data []byte, message protoreflect.Descriptor) []byte {
	var indexes []int
	for ; message.Parent() != nil; message = message.Parent() {
		indexes = append([]int{message.Index()}, indexes...)
	}
	if len(indexes) == 1 && indexes[0] == 0 {
		return append(data, 0)
	}
	data = binary.AppendVarint(data, int64(len(indexes)))
	for _, index := range indexes {
		data = binary.AppendVarint(data, int64(index))
	}
	return data
}

// Serialize fails if the message has another type.
func (s *Serializer) Serialize(message proto.Message) ([]byte, error) {
	if message == nil || message.ProtoReflect().Descriptor().FullName() != s.name {
		return nil, fmt.Errorf("give a %s instead of %T", s.name, message)
	}
	return proto.MarshalOptions{}.MarshalAppend(append([]byte(nil), s.prefix...), message)
}

// Deserializer reads messages of any version of their type. Goroutines can share it.
type Deserializer struct {
	schemas registry.Cache[*descriptorpb.FileDescriptorProto]
}

// NewDeserializer returns a deserializer that gets each schema once.
func NewDeserializer(client *holdfast.Client) *Deserializer {
	return &Deserializer{registry.Cache[*descriptorpb.FileDescriptorProto]{Client: client, Format: pb.SchemaFormat_SCHEMA_FORMAT_PROTOBUF, Parse: parse}}
}

func parse(schema *pb.GetSchemaResponse) (*descriptorpb.FileDescriptorProto, error) {
	encoded, err := base64.StdEncoding.DecodeString(schema.Schema.Definition.Text)
	if err != nil {
		return nil, err
	}
	file := &descriptorpb.FileDescriptorProto{}
	return file, proto.Unmarshal(encoded, file)
}

// Deserialize decodes a key or value of a record. It fails if that was written as another type.
func (d *Deserializer) Deserialize(ctx context.Context, data []byte, into proto.Message) error {
	if into == nil || !into.ProtoReflect().IsValid() {
		return errors.New("give a message to fill instead of nil")
	}
	file, data, err := d.schemas.Unframe(ctx, data)
	if err != nil {
		return err
	}
	first, data, err := cutIndexes(data)
	if err != nil || first < 0 || first >= int64(len(file.MessageType)) {
		return errNoIndexes
	}
	// Serializers disagree on the indexes of nested messages, so only the outermost one is compared.
	written := protoreflect.FullName(file.GetPackage()).Append(protoreflect.Name(file.MessageType[first].GetName()))
	if name := into.ProtoReflect().Descriptor().FullName(); !strings.HasPrefix(string(name)+".", string(written)+".") {
		return fmt.Errorf("the data is a %s, not a %s", written, name)
	}
	return proto.Unmarshal(data, into)
}

func cutIndexes(data []byte) (first int64, rest []byte, err error) {
	reader := bytes.NewReader(data)
	count, err := binary.ReadVarint(reader)
	if err == nil && count > 0 {
		first, err = binary.ReadVarint(reader)
	}
	for ; err == nil && count > 1; count-- {
		_, err = binary.ReadVarint(reader)
	}
	return first, data[len(data)-reader.Len():], err
}
