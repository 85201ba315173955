package holdfast

import (
	"context"
	"errors"
	"fmt"

	pb "holdfast.invalid/client/holdfastv1"
)

// Partition names a partition of a topic.
type Partition struct {
	Topic  string
	Number uint32
}

// Consumer is a member of a consumer group. Set its fields before Run. The callbacks run in the goroutine of Run, between
// records. Callbacks, handlers and other goroutines can call the methods.
type Consumer struct {
	// OnAssigned gets new partitions, before their first record.
	OnAssigned func([]Partition)
	// OnRevoked gets the partitions that the member gives up, also at its end. They move after the callback has returned.
	OnRevoked func([]Partition)
	// OnLost gets all partitions when the membership has failed. Another member may have them already.
	OnLost func([]Partition)
	// OnDeleted gets the records that were deleted before they were read. If it is nil, that is the error RECORDS_DELETED.
	OnDeleted func(topic string, deleted *pb.DeletedRecords) error

	client *Client
	open   *pb.ConsumeOpen

	state       monitor     // also guards the member
	member      *member     // nil between streams
	owned       []Partition // of the latest assignment
	isRunning   bool
	isAllPaused bool
	paused      map[Partition]bool
}

// batchHandler processes records that are acknowledged together. The context ends if the membership is lost.
type batchHandler func(ctx context.Context, records []Received) error

// rejoin is the error of a batchHandler that needs its records again.
type rejoin struct{ error }

// Consume is the short form of NewConsumer and Run.
func (c *Client) Consume(ctx context.Context, open *pb.ConsumeOpen, handler Handler) error {
	consumer := c.NewConsumer(open)
	consumer.OnDeleted = handler.Deleted
	return consumer.Run(ctx, handler.function())
}

// NewConsumer returns a consumer that joins its group in Run.
func (c *Client) NewConsumer(open *pb.ConsumeOpen) *Consumer {
	consumer := &Consumer{client: c, open: clone(open), isAllPaused: open.GetPaused().GetAll(), paused: map[Partition]bool{}}
	consumer.open.Assignments = true
	for _, partition := range partitionsOf(open.GetPaused().GetPartitions()) {
		consumer.paused[partition] = true
	}
	return consumer
}

// Run passes the records of the member's partitions to the handler. A record counts as processed when the handler has
// returned nil, and the earlier sends of the client have returned. The handler's context ends if the membership is lost.
// When ctx ends, or the handler returns an error, Run commits the processed records and leaves the group. It returns nil,
// or that error.
func (c *Consumer) Run(ctx context.Context, handler func(context.Context, Received) error) error {
	if handler == nil {
		return errNoHandler
	}
	return c.run(ctx, 1, func(ctx context.Context, records []Received) error {
		return c.client.handleRecord(ctx, records[0], handler)
	})
}

func (c *Consumer) run(ctx context.Context, recordsMax int, handler batchHandler) error {
	if !c.setRunning(true) {
		return invalid("create a consumer for each goroutine: this one is running")
	}
	defer c.setRunning(false)
	var handlerErr error
	err := c.client.keepOpenInRack(ctx, func(node link, rack *pb.RackPreference, opened func()) (err error) {
		m, err := c.join(ctx, node, rack)
		if err != nil {
			return err
		}
		defer func() { // also after a panic
			if m.leave(); handlerErr == nil && m.refused() != nil {
				handlerErr, err = fmt.Errorf("a send of a handler has failed, so its record comes again: %w", m.refused()), nil
			}
		}()
		opened()
		err = m.serve(ctx, recordsMax, handler)
		var again rejoin
		if errors.As(err, &again) {
			return &Error{Reason: fromCall(again.error).Reason, Outcome: NotApplied, canRetry: true, cause: again.error,
				Message: "the records of a transaction come again: " + fromCall(again.error).Message}
		} else if err != nil && !(m.ctx.Err() != nil && errors.Is(err, context.Canceled)) {
			handlerErr = err
			return nil
		}
		return m.failure()
	})
	if handlerErr != nil {
		return handlerErr
	}
	return err
}

func (c *Consumer) setRunning(isRunning bool) (hasChanged bool) {
	c.state.Lock()
	defer c.state.Unlock()
	hasChanged, c.isRunning = c.isRunning != isRunning, isRunning
	return hasChanged
}

// Pause stops the records of these partitions, also after a reconnect. The member keeps the partitions.
func (c *Consumer) Pause(partitions []Partition) {
	c.changePaused(func() {
		for _, partition := range partitions {
			c.paused[partition] = true
		}
	})
}

// PauseAll stops all records, also those of later partitions.
func (c *Consumer) PauseAll() {
	c.changePaused(func() { c.isAllPaused = true })
}

// Resume continues these partitions. After PauseAll, the member's other partitions stay paused, but later ones do not.
func (c *Consumer) Resume(partitions []Partition) {
	c.changePaused(func() {
		if c.isAllPaused && len(partitions) > 0 {
			c.isAllPaused = false
			for _, partition := range c.owned {
				c.paused[partition] = true
			}
		}
		for _, partition := range partitions {
			delete(c.paused, partition)
		}
	})
}

// ResumeAll ends all pauses.
func (c *Consumer) ResumeAll() {
	c.changePaused(func() { c.isAllPaused, c.paused = false, map[Partition]bool{} })
}

func (c *Consumer) changePaused(change func()) {
	c.state.Lock()
	defer c.state.Unlock()
	if change(); c.member != nil {
		c.member.rewind()
	}
}

func (c *Consumer) pausedMessage() *pb.Paused {
	paused := &pb.Paused{All: c.isAllPaused}
	for partition := range c.paused {
		paused.Partitions = append(paused.Partitions, &pb.TopicPartition{Topic: partition.Topic, Partition: partition.Number})
	}
	return paused
}

// Seek sets offsets of the group. The next record of each of these partitions is from the new place.
func (c *Consumer) Seek(ctx context.Context, targets ...*pb.SeekTarget) error {
	ctx, cancel := withDefaultTimeout(ctx, c.client.config.RequestTimeout)
	defer cancel()
	request := clone(&pb.SeekConsumerGroupRequest{Name: c.open.Group, Targets: targets})
	c.state.Lock()
	defer c.state.Unlock()
	if c.member == nil {
		c.state.Unlock()
		_, err := pb.NewConsumerGroupServiceClient(c.client).SeekConsumerGroup(ctx, request)
		// A member that has joined meanwhile may have records from the former place.
		if c.state.Lock(); err != nil || c.member == nil {
			return err
		} else if err = c.member.seek(ctx, request.Targets); err != nil {
			return fromCall(err).withOutcome(Unknown) // the group has moved already
		}
		return nil
	}
	return c.member.seek(ctx, request.Targets)
}

// Lag returns the number of records after the committed offset, for each partition of the group.
func (c *Consumer) Lag(ctx context.Context) (map[Partition]uint64, error) {
	group, err := pb.NewConsumerGroupServiceClient(c.client).DescribeConsumerGroup(ctx, &pb.DescribeConsumerGroupRequest{Name: c.open.Group})
	if err != nil {
		return nil, err
	}
	lag := map[Partition]uint64{}
	for _, described := range group.Partitions {
		partition := Partition{described.Partition.Topic, described.Partition.Partition}
		if described.Error != nil {
			return nil, fmt.Errorf("cannot get the lag of %s/%d: %w", partition.Topic, partition.Number, fromItem(described.Error))
		}
		lag[partition] = described.Lag
	}
	return lag, nil
}

func partitionsOf(messages []*pb.TopicPartition) (partitions []Partition) {
	for _, message := range messages {
		partitions = append(partitions, Partition{message.GetTopic(), message.GetPartition()})
	}
	return partitions
}

// callWithRest passes the partitions that are not excluded to the callback, if there are any.
func callWithRest(callback func([]Partition), partitions, excluded []Partition) {
	isExcluded := map[Partition]bool{}
	for _, partition := range excluded {
		isExcluded[partition] = true
	}
	var rest []Partition
	for _, partition := range partitions {
		if !isExcluded[partition] {
			rest = append(rest, partition)
		}
	}
	if callback != nil && rest != nil {
		callback(rest)
	}
}
