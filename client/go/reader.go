package holdfast

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	pb "holdfast.invalid/client/holdfastv1"
)

var errNoHandler = invalid("give one function that handles the records")

// Handler gets the records of Read and Consume. If it returns an error, they end with that error.
type Handler struct {
	Record func(topic string, record *pb.StoredRecord) error
	// Deleted gets the records that were deleted before they were read. If it is nil, that is the error RECORDS_DELETED.
	Deleted func(topic string, deleted *pb.DeletedRecords) error
	// RecordContext takes the place of Record. Its context is that of the hook Config.OnReceive.
	RecordContext func(context.Context, Received) error
}

// Received is a record of a topic.
type Received struct {
	*pb.StoredRecord
	Topic string
	// OwnershipEpoch rises when a consumer group gives the partition to another member. It is 0 for a reader.
	OwnershipEpoch uint64

	ctx context.Context
}

// Context is the context of this record in a batch of Transactions.Process, as the hook Config.OnReceive has made it.
func (r Received) Context() context.Context {
	if r.ctx == nil {
		return context.Background()
	}
	return r.ctx
}

// function returns nil unless the handler has exactly one function for records.
func (h Handler) function() func(context.Context, Received) error {
	if h.Record == nil {
		return h.RecordContext
	} else if h.RecordContext != nil {
		return nil
	}
	return func(_ context.Context, record Received) error { return h.Record(record.Topic, record.StoredRecord) }
}

func (c *Client) handleRecord(ctx context.Context, record Received, handler func(context.Context, Received) error) error {
	return c.handle(ctx, record.Topic, record.Record, func(ctx context.Context) error {
		record.ctx = ctx
		return handler(ctx, record)
	})
}

func handleDeleted(handler func(string, *pb.DeletedRecords) error, name, topic string, deleted *pb.DeletedRecords) error {
	if handler != nil {
		return handler(topic, deleted)
	}
	return &Error{Reason: "RECORDS_DELETED", Outcome: NotApplied, Message: fmt.Sprintf(
		"set %s to continue: the offsets %d to %d of %s/%d were deleted before they were read",
		name, deleted.FromOffset, deleted.UntilOffset-1, topic, deleted.Partition)}
}

// Read passes each record of a topic to the handler once. It returns nil when ctx ends, or at the end of StopAtEnd.
func (c *Client) Read(ctx context.Context, request *pb.FollowRequest, handler Handler) error {
	request, handle := clone(request), handler.function()
	if handle == nil {
		return errNoHandler
	} else if request.Topic == "" {
		return invalid("give a request with a Topic")
	}
	var handlerErr error
	err := c.keepOpenInRack(ctx, func(node link, rack *pb.RackPreference, opened func()) error {
		request.Rack = rack
		streamCtx, cancel := context.WithCancel(ctx)
		defer cancel()
		stream, err := pb.NewRecordServiceClient(node).Follow(streamCtx, request)
		if err != nil {
			return err
		}
		for handlerErr == nil && ctx.Err() == nil {
			response, err := receive(stream.Recv, cancel)
			if err == errStreamEnded && request.StopAtEnd {
				return nil
			} else if err != nil {
				return err
			}
			opened()
			proto.Merge(request, &pb.FollowRequest{TopicId: response.TopicId, NextOffsets: response.NextOffsets})
			if response.Deleted != nil {
				handlerErr = handleDeleted(handler.Deleted, "Handler.Deleted", request.Topic, response.Deleted)
			}
			for i := 0; i < len(response.Records) && handlerErr == nil && ctx.Err() == nil; i++ {
				handlerErr = c.handleRecord(context.WithoutCancel(ctx), Received{StoredRecord: response.Records[i], Topic: request.Topic}, handle)
			}
		}
		return nil
	})
	if handlerErr != nil {
		return handlerErr
	}
	return err
}
