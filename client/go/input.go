package holdfast

import (
	"context"
	"errors"
	"sync/atomic"

	pb "holdfast.invalid/client/holdfastv1"
)

// input stands for the records or the job of a handler. The context of the handler has it.
type input struct {
	receiver context.Context // ends when the consumer or worker stops
	// finish makes the input a part of a transaction.
	finish func(context.Context, link, *pb.TransactionRef) error
	// refuse gets the failure of a send that the handler cannot have seen. refusal returns such a failure, or nil.
	refuse  func(*Error)
	refusal func() *Error
	isOver  atomic.Bool // the handler has returned, or its transaction commits
	isTaken atomic.Bool
	result  atomic.Pointer[inputResult]
}

// inputResult is empty if the transaction has committed.
type inputResult struct {
	fillErr   error
	commitErr *Error
}

type inputKey struct{}

// outcome returns nil if no transaction has taken the input.
func (in *input) outcome() *inputResult {
	if result := in.result.Load(); result != nil || !in.isTaken.Load() {
		return result
	}
	return &inputResult{fillErr: invalid("the handler has ended before its transaction")}
}

// awaitSends waits for the sends outside a transaction. After a failure, the transaction must not commit.
func (in *input) awaitSends(ctx context.Context, all *sends) *Error {
	in.isOver.Store(true)
	if wait := all.earlier(); wait != nil && !wait(ctx) {
		return expired(ctx.Err(), NotApplied)
	} else if failure := in.refusal(); failure != nil {
		return failure.withOutcome(NotApplied)
	}
	return nil
}

// handle returns nil if the records can be acknowledged. The member has processed so many records before them.
func (m *member) handle(ctx context.Context, before uint64, records []Received, handler batchHandler) error {
	in := &input{receiver: ctx, finish: func(ctx context.Context, node link, ref *pb.TransactionRef) error {
		request := &pb.CommitOffsetsRequest{Group: m.open.Group, MemberId: m.id, Offsets: offsetsAfter(records), Transaction: ref}
		response, err := pb.NewConsumerGroupServiceClient(node).CommitOffsets(ctx, request)
		return firstFailure(response.GetResults(), err)
	}}
	in.refuse, in.refusal = func(failure *Error) { m.refuse(before, failure) }, m.refused
	err := handler(context.WithValue(m.ctx, inputKey{}, in), records)
	in.isOver.Store(true)
	switch result := in.outcome(); {
	case result == nil:
	case result.commitErr != nil && canContinueAfter(result.commitErr) && (err == nil || errors.Is(err, result.commitErr)):
		// A new member begins at the committed offsets, which is right for each outcome.
		return rejoin{result.commitErr}
	case err == nil && result.fillErr != nil:
		return rejoin{result.fillErr}
	case err == nil:
		return result.commitErr.orNil()
	}
	return err
}

func offsetsAfter(records []Received) (offsets []*pb.OffsetCommit) {
	// A record from before a change of the ownership must not commit with the later one.
	type owner struct {
		Partition
		epoch uint64
	}
	isCovered := map[owner]bool{}
	for i := len(records) - 1; i >= 0; i-- {
		if key := (owner{Partition{records[i].Topic, records[i].Partition}, records[i].OwnershipEpoch}); !isCovered[key] {
			isCovered[key] = true
			ownership := &pb.Ownership{Partition: &pb.TopicPartition{Topic: key.Topic, Partition: key.Number}, OwnershipEpoch: key.epoch}
			offsets = append(offsets, &pb.OffsetCommit{Ownership: ownership, Offset: records[i].Offset + 1})
		}
	}
	return offsets
}

func (j *job) accept(ctx context.Context, node link, ref *pb.TransactionRef) error {
	j.stopExtending()
	response, err := pb.NewQueueServiceClient(node).Settle(ctx, &pb.SettleRequest{Topic: j.pool.poll.Topic, Group: j.pool.poll.Group,
		Transaction: ref, Settlements: []*pb.Settlement{{LeaseToken: j.token, Outcome: pb.Outcome_OUTCOME_ACCEPT}}})
	if err = firstFailure(response.GetResults(), err); err != nil && fromCall(err).canRetry {
		// The abort can release the job, so the transaction cannot be repeated.
		return &Error{Reason: "LEASE_LOST", Message: fromCall(err).Message, Outcome: NotApplied, cause: err}
	}
	return err
}

// settlementAfterTransaction returns nil if the transaction has accepted the job.
func (j *job) settlementAfterTransaction(result *inputResult, err error) *pb.Settlement {
	switch failure := result.commitErr; {
	case result.fillErr != nil && err != nil:
		return j.settlementAfter(err)
	case result.fillErr != nil:
		return j.settlementAfter(result.fillErr)
	case failure == nil:
		if err != nil {
			j.report("has failed after its transaction has accepted it", err)
		}
		return nil
	case hasAnyReason(failure, "RECORD_TOO_LARGE", "INVALID_REQUEST", "INVALID_BATCH"):
		return j.settlementAfter(failure)
	case canContinueAfter(failure):
		j.report("can come again, because its transaction has failed", failure)
	default:
		j.pool.fatal.CompareAndSwap(nil, failure)
		j.pool.stop()
	}
	return release()
}

func canContinueAfter(failure *Error) bool {
	return failure.canRetry || hasAnyReason(failure, "UNAVAILABLE", "DEADLINE_EXPIRED", "OWNERSHIP_LOST", "MEMBER_FENCED", "LEASE_LOST",
		"TRANSACTION_EXPIRED", "TRANSACTION_NOT_FOUND", "TRANSACTION_NOT_OPEN")
}
