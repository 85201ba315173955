// Package registry has what the serializers share: the calls of the schema registry, and Confluent's framing.
package registry

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"google.golang.org/grpc"

	pb "holdfast.invalid/client/holdfastv1"
)

const (
	prefixBytes = 5
	cachedMax   = 1000
)

// Register adds the schema to the subject, unless it is there.
func Register(ctx context.Context, client grpc.ClientConnInterface, subject string, definition *pb.SchemaDefinition) (*pb.SchemaVersion, error) {
	service := pb.NewSchemaServiceClient(client)
	// A user who may not register can still use a registered schema.
	if found, err := service.LookUpSchema(ctx, &pb.LookUpSchemaRequest{Subject: subject, Definition: definition}); err == nil {
		return found.Schema, nil
	}
	registered, err := service.RegisterSchema(ctx, &pb.RegisterSchemaRequest{Subject: subject, Definition: definition})
	return registered.GetSchema(), err
}

// Frame returns the start of a key or value that has this schema.
func Frame(id uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{0}, id)
}

// Cache keeps the parsed schemas of one format by their ids. Goroutines can share it.
type Cache[Parsed any] struct {
	Client grpc.ClientConnInterface
	Format pb.SchemaFormat
	Parse  func(*pb.GetSchemaResponse) (Parsed, error)

	mutex  sync.Mutex
	parsed map[uint32]Parsed
}

// Unframe returns the schema of a key or value, and the bytes after its id.
func (c *Cache[Parsed]) Unframe(ctx context.Context, data []byte) (parsed Parsed, rest []byte, err error) {
	if len(data) < prefixBytes || data[0] != 0 {
		return parsed, nil, errors.New("the data has no schema: it does not begin with a zero byte and an id")
	}
	id, rest := binary.BigEndian.Uint32(data[1:]), data[prefixBytes:]
	c.mutex.Lock()
	parsed, isCached := c.parsed[id]
	c.mutex.Unlock()
	if isCached {
		return parsed, rest, nil
	}
	request := &pb.GetSchemaRequest{Id: id, View: pb.SchemaView_SCHEMA_VIEW_SERIALIZED, ResolveReferences: true}
	response, err := pb.NewSchemaServiceClient(c.Client).GetSchema(ctx, request)
	if err != nil {
		return parsed, nil, fmt.Errorf("cannot get the schema %d: %w", id, err)
	} else if format := response.Schema.Definition.Format; format != c.Format {
		return parsed, nil, fmt.Errorf("use another deserializer: the schema %d has %v", id, format)
	} else if parsed, err = c.Parse(response); err != nil {
		return parsed, nil, fmt.Errorf("cannot parse the schema %d: %w", id, err)
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.parsed == nil || len(c.parsed) >= cachedMax {
		c.parsed = map[uint32]Parsed{}
	}
	c.parsed[id] = parsed
	return parsed, rest, nil
}
