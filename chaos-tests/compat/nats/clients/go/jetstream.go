package main

import (
	"bytes"
	"errors"
	"os"

	"github.com/nats-io/nats.go"
)

func usesJetStream() {
	connection := must(nats.Connect(os.Args[2]))
	defer connection.Close()
	streams := must(connection.JetStream(nats.MaxWait(patience)))
	worksOffAQueue(streams)
	keepsKeys(streams)

	store := must(streams.CreateObjectStore(&nats.ObjectStoreConfig{Bucket: "files"}))
	content := bytes.Repeat([]byte("0123456"), 1_000_000)
	must(store.PutBytes("large", content))
	equal(bytes.Equal(must(store.GetBytes("large")), content), true)
}

func worksOffAQueue(streams nats.JetStreamContext) {
	must(streams.AddStream(&nats.StreamConfig{Name: "JOBS", Subjects: []string{"jobs.*"}, Retention: nats.WorkQueuePolicy}))
	must(streams.Publish("jobs.pull", []byte("a"), nats.MsgId("a")))
	equal(must(streams.Publish("jobs.pull", []byte("a"), nats.MsgId("a"))).Duplicate, true)
	equal(must(streams.Publish("jobs.push", []byte("b"))).Sequence, uint64(2))

	pulling := must(streams.PullSubscribe("jobs.pull", "puller"))
	check(must(pulling.Fetch(1))[0].Nak())
	again := must(pulling.Fetch(1))[0]
	equal(must(again.Metadata()).NumDelivered, uint64(2))
	check(again.AckSync())

	pushed := must(must(streams.QueueSubscribeSync("jobs.push", "pushers")).NextMsg(patience))
	equal(string(pushed.Data), "b")
	check(pushed.AckSync())
	await(func() bool { return must(streams.StreamInfo("JOBS")).State.Msgs == 0 })
	check(streams.DeleteStream("JOBS"))
	equal(errors.Is(streams.DeleteStream("JOBS"), nats.ErrStreamNotFound), true)
}

func keepsKeys(streams nats.JetStreamContext) {
	bucket := must(streams.CreateKeyValue(&nats.KeyValueConfig{Bucket: "settings", History: 2}))
	revision := must(bucket.Create("mode", []byte("one")))
	changes := must(bucket.WatchAll()).Updates()
	equal((<-changes).Revision(), revision)
	equal(<-changes == nil, true)

	must(bucket.Update("mode", []byte("two"), revision))
	_, err := bucket.Update("mode", []byte("late"), revision)
	equal(err.Error(), "nats: wrong last sequence: 2: nats: key revision mismatch")
	equal(string((<-changes).Value()), "two")
	equal(must(bucket.Keys()), []string{"mode"})

	check(bucket.Purge("mode"))
	equal(len(must(bucket.History("mode"))), 1)
	_, err = bucket.Get("mode")
	equal(err, nats.ErrKeyNotFound)
}
