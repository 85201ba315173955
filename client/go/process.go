package holdfast

import (
	"context"
	"sync/atomic"

	pb "holdfast.invalid/client/holdfastv1"
)

const processRecordsMax = 1000

// Process runs the consumer, and commits each batch of records in one transaction with the results of the handler.
// After an abort, the records come again. It returns nil when ctx ends, and else the handler's error, or a failure that
// would happen again, such as PRODUCER_FENCED.
func (t *Transactions) Process(ctx context.Context, consumer *Consumer, handler func(context.Context, []Received, *Transaction) error) error {
	if consumer == nil || handler == nil {
		return invalid("give a consumer and a handler")
	}
	return consumer.run(ctx, processRecordsMax, func(owned context.Context, memberID string, records []Received) error {
		commit := &pb.CommitOffsetsRequest{Group: consumer.open.Group, MemberId: memberID, Offsets: offsetsAfter(records)}
		for i := range records {
			if err := consumer.client.handleRecord(owned, records[i], func(_ context.Context, record Received) error {
				records[i] = record
				return nil
			}); err != nil {
				return err
			}
		}
		requests, err := t.client.collect(func(results *Transaction) error { return handler(owned, records, results) })
		if err != nil {
			return err
		}
		committing, cancel := linger(ctx, t.client.stopTimeout())
		defer cancel()
		failure := t.commit(committing, func(ctx context.Context, node link, ref *pb.TransactionRef) error {
			if err := publishAll(ctx, node, ref, requests); err != nil {
				return err
			}
			commit.Transaction = ref
			response, err := pb.NewConsumerGroupServiceClient(node).CommitOffsets(ctx, commit)
			return firstFailure(response.GetResults(), err)
		})
		if failure != nil && canContinueAfter(failure) {
			// A new member begins at the committed offsets, which is right for each outcome.
			return rejoin{failure}
		}
		return failure.orNil()
	})
}

func offsetsAfter(records []Received) (offsets []*pb.OffsetCommit) {
	// Records from before and after a change of the ownership must not commit together.
	type owner struct {
		Partition
		epoch uint64
	}
	commits := map[owner]*pb.OffsetCommit{}
	for _, record := range records {
		key := owner{Partition{record.Topic, record.Partition}, record.OwnershipEpoch}
		if commits[key] == nil {
			partition := &pb.TopicPartition{Topic: record.Topic, Partition: record.Partition}
			commits[key] = &pb.OffsetCommit{Ownership: &pb.Ownership{Partition: partition, OwnershipEpoch: key.epoch}}
			offsets = append(offsets, commits[key])
		}
		commits[key].Offset = record.Offset + 1
	}
	return offsets
}

// ProcessJobs runs the worker, and accepts each job in one transaction with the results of the handler. If the handler
// fails, the job is retried as in Worker.Run. After an abort, it is released. ProcessJobs returns nil when ctx ends, and
// else a failure that would happen for each job, such as PRODUCER_FENCED.
func (t *Transactions) ProcessJobs(ctx context.Context, worker *Worker, handler func(context.Context, *pb.Delivery, *Transaction) error) error {
	if worker == nil || handler == nil {
		return invalid("give a worker and a handler")
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var fatal atomic.Pointer[Error]
	err := worker.run(ctx, func(j *job) *pb.Settlement {
		requests, err := t.client.collect(func(results *Transaction) error {
			return j.handle(func(ctx context.Context, delivery *pb.Delivery) error { return handler(ctx, delivery, results) })
		})
		if err != nil {
			return j.settlementAfter(err)
		}
		switch failure := t.commitJob(j, requests); {
		case failure == nil:
			return nil
		case hasAnyReason(failure, "RECORD_TOO_LARGE", "INVALID_REQUEST", "INVALID_BATCH"):
			return j.settlementAfter(failure)
		case canContinueAfter(failure):
			j.report("can come again, because its transaction has failed", failure)
		default:
			fatal.CompareAndSwap(nil, failure)
			stop()
		}
		return release()
	})
	if err != nil {
		return err
	}
	return fatal.Load().orNil()
}

func (t *Transactions) commitJob(j *job, requests []*pb.PublishRequest) *Error {
	ctx, cancel := linger(j.pool.ctx, t.client.stopTimeout())
	defer cancel()
	var settleErr error
	return t.commit(ctx, func(ctx context.Context, node link, ref *pb.TransactionRef) error {
		if settleErr != nil { // the abort may have released the job
			return &Error{Reason: "LEASE_LOST", Message: fromCall(settleErr).Message, Outcome: NotApplied}
		} else if err := publishAll(ctx, node, ref, requests); err != nil {
			return err
		}
		j.stopExtending()
		response, err := pb.NewQueueServiceClient(node).Settle(ctx, &pb.SettleRequest{Topic: j.pool.poll.Topic, Group: j.pool.poll.Group,
			Transaction: ref, Settlements: []*pb.Settlement{{LeaseToken: j.token, Outcome: pb.Outcome_OUTCOME_ACCEPT}}})
		settleErr = firstFailure(response.GetResults(), err)
		return settleErr
	})
}

func canContinueAfter(failure *Error) bool {
	return failure.canRetry || hasAnyReason(failure, "UNAVAILABLE", "DEADLINE_EXPIRED", "OWNERSHIP_LOST", "MEMBER_FENCED", "LEASE_LOST",
		"TRANSACTION_EXPIRED", "TRANSACTION_NOT_FOUND", "TRANSACTION_NOT_OPEN")
}
