package holdfasttest_test

import (
	"context"
	"testing"
	"time"

	"go.opentelemetry.io/otel"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	holdfast "holdfast.invalid/client"
	"holdfast.invalid/client/holdfastotel"
	"holdfast.invalid/client/holdfasttest"
	pb "holdfast.invalid/client/holdfastv1"
)

func testTracing(t *testing.T, node *holdfasttest.Node) {
	otel.SetTracerProvider(sdk.NewTracerProvider())
	client := must(holdfast.NewClient(holdfastotel.Trace(holdfast.Config{Addresses: node.Address, IgnoreEnvironment: true})))
	defer client.Close()
	check(t, client.EnsureTopic(background, "traced", &pb.TopicConfig{Subjects: []string{"traced.>"}}))
	subscription := must(client.Subscribe(background, &pb.SubscribeRequest{Subjects: []string{"traced.>"}}))
	transactions := must(client.OpenTransactions(background, &pb.OpenTransactionalIdRequest{Id: "traced"}))
	ctx, sender := otel.Tracer("test").Start(background, "send")
	record := &pb.Record{Subject: "traced.a"}

	must(client.NewProducer("traced").Send(ctx, record))
	must(client.Publish(ctx, record))
	check(t, must(client.Prepare(ctx, "traced", "g", record)).Commit(ctx))
	check(t, transactions.Run(ctx, func(transaction *holdfast.Transaction) error { return transaction.Send(ctx, "traced", record) }))

	expect(t, record.Headers, "[]")
	join := func(group string) *holdfast.Consumer {
		return client.NewConsumer(&pb.ConsumeOpen{Group: group, Topics: []string{"traced"}, CreateWith: &pb.ConsumerGroupConfig{}})
	}
	for name, receive := range map[string]func(context.Context, func(context.Context) error) error{
		"reader": func(ctx context.Context, see func(context.Context) error) error {
			handler := holdfast.Handler{RecordContext: func(ctx context.Context, _ holdfast.Received) error { return see(ctx) }}
			return client.Read(ctx, &pb.FollowRequest{Topic: "traced"}, handler)
		},
		"consumer": func(ctx context.Context, see func(context.Context) error) error {
			return join("a").Run(ctx, func(ctx context.Context, _ holdfast.Received) error { return see(ctx) })
		},
		"worker": func(ctx context.Context, see func(context.Context) error) error {
			poll := &pb.PollRequest{Topic: "traced", Group: "g", CreateWith: &pb.QueueConfig{}}
			return client.Work(ctx, poll, func(ctx context.Context, _ *pb.Delivery) error { return see(ctx) })
		},
		"subscriber": func(ctx context.Context, see func(context.Context) error) error {
			return subscription.Read(ctx, func(ctx context.Context, _ *pb.SubjectMessage) error { return see(ctx) })
		},
		"process": func(ctx context.Context, see func(context.Context) error) error {
			return transactions.Process(ctx, join("b"), func(_ context.Context, records []holdfast.Received, _ *holdfast.Transaction) (err error) {
				for _, record := range records {
					err = see(record.Context())
				}
				return err
			})
		},
	} {
		ctx, stop := context.WithTimeout(background, time.Minute)
		children := 0
		check(t, receive(ctx, func(ctx context.Context) error {
			if trace.SpanFromContext(ctx).(sdk.ReadOnlySpan).Parent().SpanID() == sender.SpanContext().SpanID() {
				children++
			}
			if children == 4 {
				stop()
			}
			return nil
		}))
		stop()
		expect(t, []any{name, children}, "["+name+" 4]")
	}
}
