// A burst with kafka-go and its default settings.
package main

import (
	"context"

	"github.com/segmentio/kafka-go"
	"holdfast.io/kafka-clients/burst"
)

func main() {
	b, ctx := burst.New(), context.Background()

	var messages []kafka.Message
	b.Each(func(key, value []byte) { messages = append(messages, kafka.Message{Key: key, Value: value}) })
	writer := &kafka.Writer{Addr: kafka.TCP(b.Address), Topic: b.Topic}
	burst.Check(writer.WriteMessages(ctx, messages...))
	burst.Check(writer.Close())

	// ReadMessage would commit after each record.
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{b.Address}, GroupID: b.Topic, Topic: b.Topic})
	last := map[int]kafka.Message{}
	for done := false; !done; {
		message, err := reader.FetchMessage(ctx)
		burst.Check(err)
		last[message.Partition] = message
		done = b.Read(message.Value)
	}
	for _, message := range last {
		burst.Check(reader.CommitMessages(ctx, message))
	}
	burst.Check(reader.Close())
	b.Pass()
}
