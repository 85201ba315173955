package holdfast

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"io"

	pb "holdfast.invalid/client/holdfastv1"
)

// Prepared is a record that readers see only after Commit. The first decision wins.
type Prepared struct {
	Topic      string
	MessageID  string
	ScheduleID string

	client *Client
}

// Decision is the answer of a checker.
type Decision int

// The values of Decision. After Undecided, the cluster asks again.
const (
	Undecided Decision = iota
	Commit
	RollBack
)

// Prepare stores a record outside the log of its topic. The record gets a random MessageId unless it has one.
// If it stays undecided, the cluster asks a checker of the producer group: see CheckPrepared.
func (c *Client) Prepare(ctx context.Context, topic, group string, record *pb.Record) (*Prepared, error) {
	ctx, cancel := withDefaultTimeout(ctx, c.config.RequestTimeout)
	defer cancel()
	if record == nil || group == "" {
		return nil, invalid("give a producer group and a record")
	}
	record = clone(record)
	if record.PreparedBy = &group; record.MessageId == "" {
		record.MessageId = randomID()
	}
	prepared := &Prepared{Topic: topic, MessageID: record.MessageId, client: c}
	record, _, failure := c.outgoing(ctx, record)
	if failure != nil {
		return nil, failure
	}
	// The partition knows a repeated record by its message id.
	if err := c.retry(ctx, func(node link) error {
		response, err := pb.NewLogServiceClient(node).Publish(ctx, &pb.PublishRequest{Topic: topic, Records: []*pb.Record{record}})
		if err != nil {
			return err
		}
		prepared.ScheduleID = response.Results[0].ScheduleId
		return fromItem(response.Results[0].Error).orNil()
	}); err != nil {
		return nil, err
	}
	return prepared, nil
}

// Commit appends the record to the log, once. It fails with ALREADY_DECIDED if the record was rolled back.
func (p *Prepared) Commit(ctx context.Context) error {
	request := &pb.CommitPreparedRequest{Topic: p.Topic, ScheduleId: p.ScheduleID, MessageId: p.MessageID}
	_, err := pb.NewScheduleServiceClient(p.client).CommitPrepared(ctx, request)
	return err
}

// RollBack deletes the record. It fails with ALREADY_DECIDED if the record was committed.
func (p *Prepared) RollBack(ctx context.Context) error {
	request := &pb.RollBackPreparedRequest{Topic: p.Topic, ScheduleId: p.ScheduleID, MessageId: p.MessageID}
	_, err := pb.NewScheduleServiceClient(p.client).RollBackPrepared(ctx, request)
	return err
}

// Checker decides about a prepared record of a topic. An error or a panic counts as Undecided, and is reported.
type Checker func(ctx context.Context, topic string, record *pb.ScheduledRecord) (Decision, error)

// CheckPrepared answers the cluster's questions about the undecided records of a producer group, one at a time.
// It returns nil when ctx ends.
func (c *Client) CheckPrepared(ctx context.Context, group string, checker Checker) error {
	if checker == nil {
		return errNoHandler
	}
	return c.keepOpen(ctx, func(node link, opened func()) error {
		streamCtx, cancel := context.WithCancel(ctx)
		defer cancel()
		stream, err := pb.NewScheduleServiceClient(node).WatchPrepared(streamCtx, &pb.WatchPreparedRequest{ProducerGroup: group})
		if err == nil {
			_, err = receive(stream.Recv, cancel)
		}
		for err == nil {
			opened()
			// This stream is silent without questions, so only the pings of gRPC find a dead node.
			var question *pb.WatchPreparedResponse
			if question, err = stream.Recv(); question.GetPrepared() != nil {
				id := question.Prepared.MessageId
				if err := c.answer(ctx, question, checker); err != nil && ctx.Err() == nil {
					c.report(fmt.Errorf("cannot decide about the prepared record %s of %s: %w", id, question.Topic, err))
				}
			}
		}
		if err == io.EOF {
			return errStreamEnded
		}
		return err
	})
}

func (c *Client) answer(ctx context.Context, question *pb.WatchPreparedResponse, checker Checker) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the checker has panicked: %v", cause)
		}
	}()
	prepared := Prepared{Topic: question.Topic, MessageID: question.Prepared.MessageId, ScheduleID: question.Prepared.ScheduleId, client: c}
	switch decision, err := checker(ctx, question.Topic, question.Prepared); {
	case err != nil || decision == Undecided:
		return err
	case decision == Commit:
		return prepared.Commit(ctx)
	case decision == RollBack:
		return prepared.RollBack(ctx)
	}
	return invalid("return Commit, RollBack or Undecided")
}

// CancelScheduled cancels a record that waits for its DeliverAt. It fails with SCHEDULE_NOT_FOUND if it is too late.
func (c *Client) CancelScheduled(ctx context.Context, topic, scheduleID string) error {
	response, err := pb.NewScheduleServiceClient(c).CancelScheduled(ctx, &pb.CancelScheduledRequest{Topic: topic, ScheduleIds: []string{scheduleID}})
	if err != nil {
		return err
	}
	return fromItem(response.Results[0].Error).orNil()
}

func randomID() string {
	id := make([]byte, 16)
	rand.Read(id) // never fails
	return hex.EncodeToString(id)
}
