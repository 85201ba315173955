package holdfast

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	pb "holdfast.invalid/client/holdfastv1"
)

const (
	deliveryTimeout = 2 * time.Minute
	requestBytes    = 1 << 20
	// Counted for each record and header, so that their number in a request stays within the limit of the API.
	overheadBytes = 32
)

// Producer stores each record once, and the records of a key in order. Goroutines that share it take turns.
type Producer struct {
	client   *Client
	topic    string
	turn     chan struct{}
	identity []byte
	sequence uint64
}

// Result says where a record is stored, or else why it has failed.
type Result struct {
	Stored *pb.ProduceResult
	Err    *Error
}

// NewProducer returns a producer for one topic. It needs no Close.
func (c *Client) NewProducer(topic string) *Producer {
	return &Producer{client: c, topic: topic, turn: make(chan struct{}, 1)}
}

// Send stores the records, in requests of about 1 MiB. It tries until ctx ends, or for 2 minutes if ctx has no deadline.
// It returns one result for each record, and the first of their errors.
func (p *Producer) Send(ctx context.Context, records ...*pb.Record) ([]Result, error) {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, deliveryTimeout)
		defer cancel()
	}
	results := make([]Result, len(records))
	from, bytes := 0, 0
	for i, record := range records {
		// A string that is not UTF-8 would fail the whole request.
		encoded, err := proto.Marshal(record)
		if err != nil {
			results[i].Err = &Error{Reason: "INVALID_REQUEST", Message: err.Error(), Outcome: NotApplied}
		}
		size := len(encoded) + overheadBytes*(1+len(record.GetHeaders()))
		if bytes += size; bytes > requestBytes {
			p.sendBatch(ctx, records[from:i], results[from:i])
			from, bytes = i, size
		}
	}
	p.sendBatch(ctx, records[from:], results[from:])
	for _, result := range results {
		if result.Err != nil {
			return results, result.Err
		}
	}
	return results, nil
}

func (p *Producer) sendBatch(ctx context.Context, records []*pb.Record, results []Result) {
	for delay := time.Duration(0); ; delay = retryDelay {
		var waiting []*pb.Record
		var places []*Result
		for i, record := range records {
			if results[i] == (Result{}) {
				waiting, places = append(waiting, record), append(places, &results[i])
			}
		}
		if len(waiting) == 0 {
			return
		}
		sleep(ctx, delay)
		answers, failure := p.produce(ctx, waiting)
		for i, place := range places {
			if failure != nil {
				place.Err = failure
			} else if answers[i].Error != nil {
				place.Err = fromItem(answers[i].Error)
			} else if !answers[i].SendAgain {
				place.Stored = answers[i]
			}
		}
	}
}

func (p *Producer) produce(ctx context.Context, records []*pb.Record) ([]*pb.ProduceResult, *Error) {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		return nil, &Error{Reason: "DEADLINE_EXPIRED", Message: "the record was not sent in time", Outcome: NotApplied, cause: ctx.Err()}
	}
	if p.identity == nil {
		if _, failure := p.call(ctx, nil); failure != nil {
			failure.Outcome = NotApplied
			return nil, failure
		}
	}
	p.sequence++
	return p.call(ctx, records)
}

func (p *Producer) call(ctx context.Context, records []*pb.Record) ([]*pb.ProduceResult, *Error) {
	request := &pb.ProduceRequest{Topic: p.topic, Producer: p.identity, Sequence: p.sequence, Records: records}
	var response *pb.ProduceResponse
	if err := p.client.retry(ctx, func(node link) (err error) {
		response, err = pb.NewRecordServiceClient(node).Produce(ctx, request)
		request.IsRetry = true
		return err
	}); err != nil {
		return nil, fromCall(err)
	}
	p.identity = response.Producer
	return response.Results, nil
}
