package holdfast

import (
	"context"
	"time"

	pb "holdfast.invalid/client/holdfastv1"
)

const deliveryTimeout = 2 * time.Minute

// Producer stores each record once, and the records of a key in order. Goroutines that share it share its requests.
type Producer struct {
	client   *Client
	topic    string
	calls    *batcher[*pb.Record, *pb.ProduceResult]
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
	p := &Producer{client: c, topic: topic}
	p.calls = &batcher[*pb.Record, *pb.ProduceResult]{client: c, call: p.produce, failureOf: failureOfProduce}
	return p
}

// Send stores the records, in requests of about 1 MiB. It tries until ctx ends, or for 2 minutes if ctx has no deadline.
// It returns one result for each record, and the first of their errors.
func (p *Producer) Send(ctx context.Context, records ...*pb.Record) ([]Result, error) {
	ctx, cancel := withDefaultTimeout(ctx, deliveryTimeout)
	defer cancel()
	entries, err := sendRecords(ctx, p.calls, records)
	results := make([]Result, len(entries))
	for i, e := range entries {
		results[i] = Result{Stored: e.output, Err: e.err}
	}
	return results, err
}

func failureOfProduce(result *pb.ProduceResult) *Error {
	if result.Error != nil {
		return fromItem(result.Error).final()
	} else if result.SendAgain {
		return errSendAgain
	}
	return nil
}

func (p *Producer) produce(ctx context.Context, node link, records []*pb.Record) ([]*pb.ProduceResult, error) {
	if p.identity == nil {
		response, err := pb.NewRecordServiceClient(node).Produce(ctx, &pb.ProduceRequest{Topic: p.topic})
		if err != nil {
			return nil, fromCall(err).withOutcome(NotApplied)
		}
		p.identity = response.Producer
	}
	p.sequence++
	response, failure := p.deliver(ctx, node, &pb.ProduceRequest{Topic: p.topic, Producer: p.identity, Sequence: p.sequence, Records: records})
	if HasReason(failure, "TOPIC_DELETED") {
		p.identity = nil
		if failure.Outcome == NotApplied {
			return nil, errSendAgain
		}
	}
	if failure != nil {
		return nil, failure
	}
	p.identity = response.Producer
	for _, result := range response.Results {
		if result.SendAgain {
			sleep(ctx, retryDelay)
			break
		}
	}
	return response.Results, nil
}

// deliver repeats a request that may have taken effect, because only the same request is known as a duplicate.
func (p *Producer) deliver(ctx context.Context, node link, request *pb.ProduceRequest) (*pb.ProduceResponse, *Error) {
	response, err := pb.NewRecordServiceClient(node).Produce(ctx, request)
	if err == nil {
		return response, nil
	} else if fromCall(err).Outcome == NotApplied {
		return nil, fromCall(err)
	}
	if err := p.client.retry(ctx, func(next link) error {
		if request.IsRetry { // the first round takes the failure from above
			response, err = pb.NewRecordServiceClient(next).Produce(ctx, request)
		}
		request.IsRetry = true
		return err
	}); err != nil {
		return nil, fromCall(err)
	}
	return response, nil
}
