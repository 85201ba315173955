package holdfast

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "holdfast.invalid/client/holdfastv1"
)

const (
	requestBytes = 1 << 20
	// Counted for each record and header, so that their number in a request stays within the limit of the API.
	overheadBytes = 32
	// A delivery time between 1970 and 2001 is a delay that was given as a time.
	deliverySecondsMin = 1_000_000_000
)

// After returns the DeliverAt of a record that readers get after this delay.
func After(delay time.Duration) *timestamppb.Timestamp {
	return timestamppb.New(time.Now().Add(delay))
}

// outgoing checks a record, and returns an encoded copy with its size in a request. The caller can then reuse the record.
func (c *Client) outgoing(ctx context.Context, record *pb.Record) (*pb.Record, int, *Error) {
	if record == nil {
		return nil, 0, invalid("give a record instead of nil")
	}
	if at := record.DeliverAt.AsTime(); at.After(time.Unix(0, 0)) && at.Unix() < deliverySecondsMin {
		return nil, 0, invalid("set DeliverAt to holdfast.After(delay): it is %v", at)
	}
	if ttl := record.Ttl.AsDuration(); ttl != 0 && ttl < time.Millisecond {
		return nil, 0, tooShort("Ttl", ttl)
	}
	if c.config.OnSend != nil {
		record = clone(record)
		c.config.OnSend(ctx, record)
	}
	encoded, err := proto.Marshal(record)
	if err != nil {
		return nil, 0, invalid("%v", err)
	}
	// Protobuf writes unknown fields as they are, so the request does not encode the record again.
	copied := &pb.Record{}
	copied.ProtoReflect().SetUnknown(encoded)
	return copied, len(encoded) + overheadBytes*(1+len(record.Headers)), nil
}

// sendRecords waits until each record has a result, or ctx ends. It returns the first error too.
func sendRecords[Out any](ctx context.Context, calls *batcher[*pb.Record, Out], records []*pb.Record) ([]*entry[*pb.Record, Out], error) {
	entries := make([]*entry[*pb.Record, Out], len(records))
	return entries, calls.client.sends.track(ctx, func() error {
		for i, record := range records {
			copied, bytes, failure := calls.client.outgoing(ctx, record)
			entries[i] = &entry[*pb.Record, Out]{input: copied, bytes: bytes, err: failure, isDone: failure != nil}
		}
		return calls.do(ctx, entries...)
	})
}

// handle calls a handler through the hook OnReceive.
func (c *Client) handle(ctx context.Context, source string, record *pb.Record, handler func(context.Context) error) error {
	if c.config.OnReceive == nil {
		return handler(ctx)
	}
	return c.config.OnReceive(ctx, source, record, handler)
}

// clone returns an empty message for nil.
func clone[T any, Message interface {
	*T
	proto.Message
}](message Message) Message {
	if message == nil {
		return new(T)
	}
	return proto.Clone(message).(Message)
}
