package holdfast

// The tests that measure the heap do not run in parallel.

import (
	"context"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	pb "holdfast.invalid/client/holdfastv1"
)

func TestSlowHandlersHoldLittleOfABacklog(t *testing.T) {
	client, topic := connect(t, Config{}), uniqueName(t)
	check(t, client.EnsureTopic(background, topic, nil))
	producer, large := client.NewProducer(topic), records(strings.Repeat("x", 500_000))[0]
	for i := 0; i < 100; i++ {
		must(producer.Send(background, large, large))
	}
	ctx, stop := limited(t)
	// Some quick records let the windows grow.
	slowAfter := func(quick int, seen *list) Handler {
		return onValue(func(string) error {
			if seen.add("") > quick {
				<-ctx.Done()
			}
			return nil
		})
	}
	var consumed, worked, read list
	open := joining(topic)
	open.WindowRecords = 10_000
	for seen, receive := range map[*list]func() error{
		&consumed: func() error { return client.Consume(ctx, open, slowAfter(10, &consumed)) },
		&read:     func() error { return client.Read(ctx, &pb.FollowRequest{Topic: topic}, slowAfter(10, &read)) },
		&worked: func() error {
			return client.Work(ctx, polling(topic), func(_ context.Context, job *pb.Delivery) error {
				return slowAfter(10, &worked).Record(topic, job.Record)
			})
		},
	} {
		before, receiving := heapBytes(), start(receive)
		await(t, "the slow handler", func() bool { return len(seen.all()) > 10 })
		sleep(ctx, 500*time.Millisecond) // for the buffers to fill
		expectBounded(t, before)
		defer receiving.result(t)
	}
	stop()
}

// https://github.com/segmentio/kafka-go/issues/1427
func TestRecordsThatTimeOutInAnOutageAreNeitherKeptNorSentLater(t *testing.T) {
	topic, proxy := uniqueName(t), newProxy(t)
	check(t, connect(t, Config{}).EnsureTopic(background, topic, &pb.TopicConfig{Subjects: []string{topic + ".>"}}))
	proxy.isDown.Store(true)
	client, _ := reporting(t, Config{Addresses: proxy.address})
	producer, large := client.NewProducer(topic), message(topic+".a", strings.Repeat("x", 500_000))
	before := heapBytes()

	var senders sync.WaitGroup
	for i := 0; i < 10; i++ {
		senders.Add(1)
		go func() {
			defer senders.Done()
			for i := 0; i < 20; i++ {
				ctx, cancel := context.WithTimeout(background, 20*time.Millisecond)
				_, sendErr := producer.Send(ctx, large)
				cancel()
				ctx, cancel = context.WithTimeout(background, 20*time.Millisecond)
				_, publishErr := client.Publish(ctx, large)
				cancel()
				expect(t, sendErr != nil && publishErr != nil, "true")
			}
		}()
	}
	senders.Wait()

	expectBounded(t, before)
	proxy.isDown.Store(false)
	must(producer.Send(background, message(topic+".a", "sent")))
	must(client.Publish(background, message(topic+".a", "published")))
	expect(t, len(stored(client, topic)), "2")
}

// https://github.com/segmentio/kafka-go/pull/1139
func TestCallerMayReuseARecordAfterACancelledSend(t *testing.T) {
	client, topic := newTopic(t)
	producer := client.NewProducer(topic)
	var senders sync.WaitGroup

	for i := 0; i < 8; i++ {
		senders.Add(1)
		go func(timeout time.Duration) {
			defer senders.Done()
			for record, i := records("good")[0], 0; i < 20; i++ {
				ctx, cancel := context.WithTimeout(background, timeout)
				copy(record.Value, "good")
				_, _ = producer.Send(ctx, record)
				copy(record.Value, "bad!")
				cancel()
				time.Sleep(time.Millisecond)
			}
		}(time.Millisecond << i)
	}
	senders.Wait()

	expect(t, strings.ReplaceAll(strings.Join(stored(client, topic), ""), "good", ""), "")
}

func heapBytes() int64 {
	var memory runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&memory)
	return int64(memory.HeapAlloc)
}

// expectBounded is for tests that offer 100 MB or more. gRPC's window can grow to 16 MiB.
func expectBounded(t *testing.T, before int64) {
	t.Helper()
	if growth := heapBytes() - before; growth > 50<<20 {
		t.Errorf("the heap has grown by %d MiB", growth>>20)
	}
}
