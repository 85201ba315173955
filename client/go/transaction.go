package holdfast

import (
	"context"
	"sync"

	pb "holdfast.invalid/client/holdfastv1"
)

const transactionBytesMax = 32 << 20

// Transaction collects records in memory until its function returns. Goroutines can share it.
type Transaction struct {
	client   *Client
	mutex    sync.Mutex
	requests []*pb.PublishRequest
	last     map[string]*collected // for each topic
	bytes    int
	err      *Error
}

type collected struct {
	request *pb.PublishRequest
	bytes   int
}

// Send adds records to the transaction, up to 32 MiB in all. It does not wait. After an error, the transaction cannot commit.
// The context is for the hook Config.OnSend.
func (t *Transaction) Send(ctx context.Context, topic string, records ...*pb.Record) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for i := 0; i < len(records) && t.err == nil; i++ {
		t.err = t.add(ctx, topic, records[i])
	}
	return t.err.orNil()
}

func (t *Transaction) add(ctx context.Context, topic string, record *pb.Record) *Error {
	record, bytes, failure := t.client.outgoing(ctx, record)
	if failure != nil {
		return failure
	} else if t.bytes += bytes; t.bytes > transactionBytesMax {
		return &Error{Reason: "RECORD_TOO_LARGE", Message: "send at most 32 MiB in one transaction", Outcome: NotApplied}
	}
	last := t.last[topic]
	if last == nil || last.bytes+bytes > requestBytes {
		last = &collected{request: &pb.PublishRequest{Topic: topic}}
		t.last[topic], t.requests = last, append(t.requests, last.request)
	}
	last.request.Records, last.bytes = append(last.request.Records, record), last.bytes+bytes
	return nil
}

// collect returns the requests for the records that the function has sent.
func (c *Client) collect(fill func(*Transaction) error) ([]*pb.PublishRequest, error) {
	t := &Transaction{client: c, last: map[string]*collected{}}
	err := fill(t)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if err == nil {
		err = t.err.orNil()
	}
	t.err = invalid("send only while the function of the transaction runs")
	return t.requests, err
}

func publishAll(ctx context.Context, node link, ref *pb.TransactionRef, requests []*pb.PublishRequest) error {
	for _, request := range requests {
		request.Transaction = ref
		response, err := pb.NewLogServiceClient(node).Publish(ctx, request)
		if err := firstFailure(response.GetResults(), err); err != nil {
			return err
		}
	}
	return nil
}

// firstFailure returns the error of a call, or else of its first item that has one.
func firstFailure[Item interface{ GetError() *pb.ItemError }](items []Item, err error) error {
	for _, item := range items {
		if item.GetError() != nil {
			return fromItem(item.GetError())
		}
	}
	return err
}
