package holdfast

import (
	"context"
	"fmt"
	"time"

	pb "holdfast.invalid/client/holdfastv1"
)

const acknowledgeInterval = 100 * time.Millisecond

// member is one stream of a Consumer. A goroutine reads it eagerly, so that its failure does not wait behind records.
type member struct {
	*Consumer
	stream    pb.RecordService_ConsumeClient
	ctx       context.Context // ends with the stream
	cancel    func()
	id        string
	announced []Partition // what the callbacks know
	isLeaving bool

	responses   []*pb.ConsumeResponse // with records or a deletion that are not begun
	assignments []*pb.Assignment      // not handled
	heardAt     time.Time
	err         error

	// These count from the start of the stream.
	begun, processed, acknowledged           uint64
	deletions, handledAssignments            uint64
	reportedDeletions, acknowledgedDeletions uint64
	acknowledgedAt                           time.Time
	isResponseDone                           bool // the last record that was begun is the last of its response

	isHolding bool   // an acknowledgement waits for sends
	refusal   *Error // a send has failed, so no record from refusedAt on is acknowledged
	refusedAt uint64

	// sentRewind awaits its answer. nextRewind collects the changes since.
	sentRewind, nextRewind *rewind
}

type rewind struct {
	seeks  []*pb.SeekTarget
	err    *Error
	isDone bool
}

// join returns when the node has confirmed the membership.
func (c *Consumer) join(ctx context.Context, node link, rack *pb.RackPreference) (_ *member, err error) {
	m := &member{Consumer: c}
	// Once it is open, the stream outlives ctx, for the last commit.
	m.ctx, m.cancel = context.WithCancel(context.WithoutCancel(ctx))
	joined := make(chan struct{})
	afterEnd(ctx, joined, m.cancel)
	defer func() {
		if close(joined); err != nil {
			m.cancel()
		}
	}()
	if m.stream, err = pb.NewRecordServiceClient(node).Consume(m.ctx); err != nil {
		return nil, err
	}
	c.state.Lock()
	c.open.Paused, c.open.Rack = c.pausedMessage(), rack
	c.state.Unlock()
	m.send(&pb.ConsumeRequest{Request: &pb.ConsumeRequest_Open{Open: c.open}})
	first, err := receive(m.stream.Recv, m.cancel)
	if err != nil {
		return nil, err
	}
	c.state.Lock()
	defer c.state.Unlock()
	m.id, c.open.PreviousMemberId = first.MemberId, first.MemberId
	c.member = m
	m.add(first)
	go m.read()
	return m, nil
}

func (m *member) read() {
	defer m.cancel()
	for err := error(nil); err == nil; {
		var response *pb.ConsumeResponse
		response, err = receive(m.stream.Recv, m.cancel)
		m.state.Lock()
		if err == nil {
			m.add(response)
		} else {
			m.err, m.responses, m.member = err, nil, nil
		}
		m.state.notify()
		m.state.Unlock()
	}
}

func (m *member) add(response *pb.ConsumeResponse) {
	m.heardAt = time.Now()
	if response.Assignment != nil {
		m.assignments, m.owned = append(m.assignments, response.Assignment), partitionsOf(response.Assignment.Partitions)
	}
	if response.Rewound != nil && m.sentRewind != nil {
		m.sentRewind.err, m.sentRewind.isDone = fromItem(response.Rewound.Error), true
		if m.sentRewind = nil; m.nextRewind != nil {
			m.rewind()
		}
	}
	if m.sentRewind == nil && (len(response.Records) > 0 || response.Deleted != nil) {
		m.responses = append(m.responses, response)
	}
}

// serve returns nil when ctx ends, or the stream or a send fails, or else the error of a handler.
func (m *member) serve(ctx context.Context, recordsMax int, handler batchHandler) (err error) {
	m.state.Lock()
	defer m.state.Unlock()
	hasWork := func() bool {
		// The node of a silent stream may be gone, and its partitions may have a new owner.
		return m.err != nil || m.refusal != nil || len(m.assignments) > 0 || len(m.responses) > 0 && time.Since(m.heardAt) <= keepAliveInterval
	}
	for err == nil {
		if !hasWork() || m.isResponseDone || time.Since(m.acknowledgedAt) > acknowledgeInterval {
			m.acknowledge()
		}
		switch {
		case !m.state.await(ctx, hasWork) || ctx.Err() != nil || m.err != nil || m.refusal != nil:
			return nil
		case len(m.assignments) > 0:
			m.assign()
		case m.responses[0].Deleted != nil:
			err = m.handleDeletion()
		default:
			before, records := m.processed, m.take(recordsMax)
			if m.unlocked(func() { err = m.handle(ctx, before, records, handler) }); err == nil {
				m.processed += uint64(len(records))
			}
		}
	}
	return err
}

// unlocked calls code of the application.
func (m *member) unlocked(call func()) {
	m.state.Unlock()
	defer m.state.Lock()
	call()
}

func (m *member) assign() {
	before, after := m.announced, partitionsOf(m.assignments[0].Partitions)
	m.assignments, m.announced = m.assignments[1:], after
	m.acknowledge()
	m.unlocked(func() {
		callWithRest(m.OnRevoked, before, after)
		callWithRest(m.OnAssigned, after, before)
	})
	m.handledAssignments++
	m.rewind()
}

func (m *member) handleDeletion() (err error) {
	topic, deleted := m.responses[0].Topic, m.responses[0].Deleted
	if m.responses[0].Deleted = nil; len(m.responses[0].Records) == 0 {
		m.responses = m.responses[1:]
	}
	m.deletions++
	m.acknowledge()
	if m.unlocked(func() { err = handleDeleted(m.OnDeleted, "Handler.Deleted or Consumer.OnDeleted", topic, deleted) }); err == nil {
		m.reportedDeletions = m.deletions
		m.acknowledge()
	}
	return err
}

func (m *member) take(recordsMax int) (records []Received) {
	for bytes := 0; len(records) < recordsMax && bytes < requestBytes && len(m.responses) > 0 && m.responses[0].Deleted == nil; {
		response := m.responses[0]
		record := response.Records[0]
		records = append(records, Received{StoredRecord: record, Topic: response.Topic, OwnershipEpoch: response.OwnershipEpoch})
		bytes += len(record.Record.GetKey()) + len(record.Record.GetValue())
		response.Records = response.Records[1:]
		if m.isResponseDone = len(response.Records) == 0; m.isResponseDone {
			m.responses[0], m.responses = nil, m.responses[1:]
		}
	}
	m.begun += uint64(len(records))
	return records
}

// acknowledge does not wait. While earlier sends are in progress, a goroutine holds the acknowledgement back.
func (m *member) acknowledge() {
	processed, deletions := m.processed, m.reportedDeletions
	if m.isHolding || processed == m.acknowledged && deletions == m.acknowledgedDeletions {
		return
	}
	m.acknowledgedAt = time.Now()
	wait := m.client.sends.earlier()
	if wait == nil {
		m.sendCounts(processed, deletions)
		return
	}
	m.isHolding = true
	go func() {
		if wait(m.ctx) {
			m.state.Lock()
			defer m.state.Unlock()
			m.sendCounts(processed, deletions)
			if m.isHolding = false; m.refusal == nil {
				m.acknowledge()
			}
			m.state.notify()
		}
	}()
}

func (m *member) sendCounts(processed, deletions uint64) {
	if m.ctx.Err() != nil {
		return // the end of the stream has cancelled the sends
	} else if m.refusal != nil {
		processed, deletions = min(processed, m.refusedAt), 0
	}
	if processed > m.acknowledged {
		m.acknowledged = processed
		m.send(&pb.ConsumeRequest{Request: &pb.ConsumeRequest_Processed{Processed: processed}})
	}
	if deletions > m.acknowledgedDeletions {
		m.acknowledgedDeletions = deletions
		m.send(&pb.ConsumeRequest{Request: &pb.ConsumeRequest_ProcessedDeletions{ProcessedDeletions: deletions}})
	}
}

func (m *member) refuse(before uint64, failure *Error) {
	m.state.Lock()
	defer m.state.Unlock()
	if m.ctx.Err() == nil && (m.refusal == nil || before < m.refusedAt) {
		m.refusal, m.refusedAt = failure, before
		m.state.notify()
	}
}

func (m *member) refused() *Error {
	m.state.Lock()
	defer m.state.Unlock()
	return m.refusal
}

// rewind gives back the records that are not begun, and tells the node the paused partitions and the seeks.
func (m *member) rewind(seeks ...*pb.SeekTarget) *rewind {
	if m.nextRewind == nil {
		m.nextRewind = &rewind{}
	}
	next := m.nextRewind
	next.seeks, m.responses = append(next.seeks, seeks...), nil
	if m.sentRewind == nil {
		m.sentRewind, m.nextRewind = next, nil
		m.send(&pb.ConsumeRequest{Request: &pb.ConsumeRequest_Rewind{Rewind: &pb.Rewind{
			Kept: m.begun, KeptDeletions: m.deletions, Assignments: m.handledAssignments, Paused: m.pausedMessage(), Seeks: next.seeks}}})
	}
	return next
}

func (m *member) seek(ctx context.Context, targets []*pb.SeekTarget) error {
	// Seeks that share a rewind would fail together.
	if !m.state.await(ctx, func() bool { return m.nextRewind == nil || m.nextRewind.seeks == nil || m.err != nil }) {
		return expired(ctx.Err(), NotApplied)
	}
	sent := m.rewind(targets...)
	if !m.state.await(ctx, func() bool { return sent.isDone || m.err != nil }) {
		return expired(ctx.Err(), Unknown)
	} else if !sent.isDone {
		return fromCall(m.err).withOutcome(Unknown)
	}
	return sent.err.orNil()
}

func (m *member) send(request *pb.ConsumeRequest) {
	if !m.isLeaving {
		_ = m.stream.Send(request) // if the stream is broken, Recv returns the reason
	}
}

// failure is nil while the stream is open. A silent stream is cancelled before its reader knows the error.
func (m *member) failure() error {
	m.state.Lock()
	defer m.state.Unlock()
	m.state.await(context.Background(), func() bool { return m.err != nil || m.ctx.Err() == nil })
	return m.err
}

// leave commits and leaves the group, or reports why it cannot.
func (m *member) leave() {
	defer m.cancel()
	err := m.failure()
	if err == nil {
		callWithRest(m.OnRevoked, m.announced, nil)
		m.state.Lock()
		defer time.AfterFunc(m.client.stopTimeout(), m.cancel).Stop()
		m.acknowledge()
		m.state.await(m.ctx, func() bool { return !m.isHolding })
		m.isLeaving = true
		_ = m.stream.CloseSend() // never fails
		m.state.await(context.Background(), func() bool { return m.err != nil })
		m.state.Unlock()
		if err = m.failure(); err == errStreamEnded {
			return
		}
	} else {
		defer callWithRest(m.OnLost, m.announced, nil)
	}
	remedy := ""
	if HasReason(fromCall(err), "MEMBER_FENCED") {
		remedy = "; if the handler is slow, raise ConsumeOpen.ProcessingTimeout"
	}
	m.client.report(fmt.Errorf("group %s has lost this member, and may deliver processed records again: %w%s", m.open.Group, fromCall(err), remedy))
}
