package holdfast

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	pb "holdfast.invalid/client/holdfastv1"
)

const acknowledgeInterval = 100 * time.Millisecond

var errStreamEnded = &Error{Reason: "UNAVAILABLE", Message: "the node has ended the stream", Outcome: NotApplied, canRetry: true}

// Handler gets the records of Read and Consume. If it returns an error, they end with that error.
type Handler struct {
	Record func(topic string, record *pb.StoredRecord) error
	// Deleted gets the records that were deleted before they were read. If it is nil, that is the error RECORDS_DELETED.
	Deleted func(topic string, deleted *pb.DeletedRecords) error
}

func (h Handler) reportDeleted(topic string, deleted *pb.DeletedRecords) error {
	if deleted == nil {
		return nil
	} else if h.Deleted != nil {
		return h.Deleted(topic, deleted)
	}
	return &Error{Reason: "RECORDS_DELETED", Outcome: NotApplied, Message: fmt.Sprintf(
		"set Handler.Deleted to continue: the offsets %d to %d of %s/%d were deleted before they were read",
		deleted.FromOffset, deleted.UntilOffset-1, topic, deleted.Partition)}
}

// Read passes each record of a topic to the handler once. It returns nil when ctx ends, or at the end of StopAtEnd.
func (c *Client) Read(ctx context.Context, request *pb.FollowRequest, handler Handler) error {
	request = proto.Clone(request).(*pb.FollowRequest)
	var handlerErr error
	err := c.keepOpen(ctx, func(node link, opened func()) error {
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
			handlerErr = handler.reportDeleted(request.Topic, response.Deleted)
			for i := 0; i < len(response.Records) && handlerErr == nil && ctx.Err() == nil; i++ {
				handlerErr = handler.Record(request.Topic, response.Records[i])
			}
		}
		return nil
	})
	if handlerErr != nil {
		return handlerErr
	}
	return err
}

// Consume is a member of a consumer group. A record counts as processed when the handler has returned nil.
// When ctx ends, Consume commits the processed records, leaves the group and returns nil.
func (c *Client) Consume(ctx context.Context, open *pb.ConsumeOpen, handler Handler) error {
	open = proto.Clone(open).(*pb.ConsumeOpen)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var handlerErr error
	err := c.keepOpen(ctx, func(node link, opened func()) error {
		// The stream outlives ctx, for the last commit.
		streamCtx, cancel := context.WithCancel(context.Background())
		defer cancel()
		stream, err := pb.NewRecordServiceClient(node).Consume(streamCtx)
		if err != nil {
			return err
		}
		member := &member{stream: stream}
		member.send(&pb.ConsumeRequest{Request: &pb.ConsumeRequest_Open{Open: open}})
		go member.leaveAfter(ctx, streamCtx, cancel)
		for {
			response, err := receive(stream.Recv, cancel)
			if err != nil {
				if err != errStreamEnded && ctx.Err() != nil {
					c.report(fmt.Errorf("group %s may deliver processed records again: %w", open.Group, err))
				}
				return err
			}
			if response.MemberId != "" {
				open.PreviousMemberId = response.MemberId
				opened()
			}
			if err := member.process(ctx, response, handler); err != nil {
				handlerErr = err
				stop()
			}
		}
	})
	if handlerErr != nil {
		return handlerErr
	}
	return err
}

// member is the sending side of one stream of Consume.
type member struct {
	mutex     sync.Mutex
	stream    pb.RecordService_ConsumeClient
	processed uint64
	deletions uint64
	sentAt    time.Time
	isBroken  bool
}

func (m *member) process(ctx context.Context, response *pb.ConsumeResponse, handler Handler) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if ctx.Err() != nil {
		return nil
	}
	if err := handler.reportDeleted(response.Topic, response.Deleted); err != nil {
		return err
	}
	if response.Deleted != nil {
		m.deletions++
		m.send(&pb.ConsumeRequest{Request: &pb.ConsumeRequest_ProcessedDeletions{ProcessedDeletions: m.deletions}})
	}
	defer m.acknowledge()
	for i := 0; i < len(response.Records) && !m.isBroken && ctx.Err() == nil; i++ {
		if err := handler.Record(response.Topic, response.Records[i]); err != nil {
			return err
		}
		m.processed++
		if time.Since(m.sentAt) > acknowledgeInterval {
			m.acknowledge()
		}
	}
	return nil
}

func (m *member) acknowledge() {
	m.send(&pb.ConsumeRequest{Request: &pb.ConsumeRequest_Processed{Processed: m.processed}})
}

// If the stream is broken, Recv returns the reason.
func (m *member) send(request *pb.ConsumeRequest) {
	m.isBroken, m.sentAt = m.stream.Send(request) != nil, time.Now()
}

func (m *member) leaveAfter(ctx, streamCtx context.Context, cancel func()) {
	select {
	case <-streamCtx.Done():
	case <-ctx.Done():
		m.mutex.Lock()
		_ = m.stream.CloseSend() // never fails
		m.mutex.Unlock()
		sleep(streamCtx, silenceMax)
		cancel()
	}
}

// keepOpen repeats the attempt for the request timeout. After an attempt has called opened, it does so until ctx ends.
func (c *Client) keepOpen(ctx context.Context, attempt func(node link, opened func()) error) error {
	began, wasOpen := time.Now(), false
	err := c.retry(ctx, func(node link) error {
		hasWorked := false
		err := attempt(node, func() { wasOpen, hasWorked = true, true })
		if err == nil {
			return nil
		}
		if failure := fromCall(err); hasWorked && failure.Reason == "UNAUTHENTICATED" {
			failure.canRetry = true // the token has expired, and Login may have a new one
			return failure
		}
		if !wasOpen && time.Since(began) > c.config.RequestTimeout {
			return c.giveUp(node, err)
		}
		return err
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// receive cancels the stream if its node is silent.
func receive[Response any](recv func() (Response, error), cancel func()) (Response, error) {
	defer time.AfterFunc(silenceMax, cancel).Stop()
	response, err := recv()
	if err == io.EOF {
		err = errStreamEnded
	}
	return response, err
}
