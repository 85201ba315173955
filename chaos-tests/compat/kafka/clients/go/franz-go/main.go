// A burst with franz-go and its default settings.
package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
	"holdfast.io/kafka-clients/burst"
)

func main() {
	b, ctx := burst.New(), context.Background()

	producer, err := kgo.NewClient(kgo.SeedBrokers(b.Address))
	burst.Check(err)
	b.Each(func(key, value []byte) {
		record := &kgo.Record{Topic: b.Topic, Key: key, Value: value}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { burst.Check(err) })
	})
	burst.Check(producer.Flush(ctx))
	producer.Close()

	consumer, err := kgo.NewClient(kgo.SeedBrokers(b.Address), kgo.ConsumerGroup(b.Topic), kgo.ConsumeTopics(b.Topic))
	burst.Check(err)
	for done := false; !done; {
		fetches := consumer.PollFetches(ctx)
		burst.Check(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { done = b.Read(record.Value) || done })
	}
	burst.Check(consumer.CommitUncommittedOffsets(ctx))
	consumer.Close()
	b.Pass()
}
