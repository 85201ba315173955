package holdfast

import (
	"context"
	"testing"
	"time"

	pb "holdfast.invalid/client/holdfastv1"
)

func TestPreparedRecordAppearsOnlyAfterItsCommit(t *testing.T) {
	_, topic := newTopic(t)
	client, reports := reporting(t, Config{})
	ctx, stop := limited(t)
	checking := start(func() error {
		return client.CheckPrepared(ctx, topic, func(_ context.Context, _ string, record *pb.ScheduledRecord) (Decision, error) {
			if string(record.Record.Value) == "panic" {
				panic("boom")
			}
			return Commit, nil
		})
	})
	prepare := func(value string) *Prepared { return must(client.Prepare(ctx, topic, topic, records(value)[0])) }

	check(t, prepare("committed").Commit(ctx))
	rolledBack := prepare("rolled back")
	check(t, rolledBack.RollBack(ctx))
	prepare("panic")
	prepare("checked")

	expect(t, HasReason(rolledBack.Commit(ctx), "ALREADY_DECIDED"), "true")
	reports.await(t, "boom")
	await(t, "the checker", func() bool { return len(stored(client, topic)) > 1 })
	stop()
	expect(t, []any{checking.result(t), stored(client, topic)}, "[<nil> [committed checked]]")
}

func TestCancelsADelayedRecord(t *testing.T) {
	client, topic := newTopic(t)
	id := must(client.NewProducer(topic).Send(background, &pb.Record{DeliverAt: After(time.Hour)}))[0].Stored.ScheduleId

	check(t, client.CancelScheduled(background, topic, id))

	expect(t, HasReason(client.CancelScheduled(background, topic, id), "SCHEDULE_NOT_FOUND"), "true")
}
