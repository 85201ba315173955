// A burst with sarama and its default settings, except that a new group starts with the oldest record.
package main

import (
	"context"

	"github.com/IBM/sarama"
	"holdfast.io/kafka-clients/burst"
)

type member struct{ *burst.Burst }

func (member) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (member) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (m member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		m.Read(message.Value)
	}
	return nil
}

func main() {
	b, config := burst.New(), sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	// The default of Debian's older sarama is Kafka 0.8, which has no groups.
	if !config.Version.IsAtLeast(sarama.V2_1_0_0) {
		config.Version = sarama.V2_1_0_0
	}

	producer, err := sarama.NewAsyncProducer([]string{b.Address}, config)
	burst.Check(err)
	go func() {
		b.Each(func(key, value []byte) {
			producer.Input() <- &sarama.ProducerMessage{
				Topic: b.Topic, Key: sarama.ByteEncoder(key), Value: sarama.ByteEncoder(value)}
		})
		producer.AsyncClose()
	}()
	for failure := range producer.Errors() {
		burst.Check(failure)
	}

	group, err := sarama.NewConsumerGroup([]string{b.Address}, b.Topic, config)
	burst.Check(err)
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		<-b.Done
		stop()
	}()
	for ctx.Err() == nil {
		burst.Check(group.Consume(ctx, []string{b.Topic}, member{b}))
	}
	burst.Check(group.Close())
	b.Pass()
}
