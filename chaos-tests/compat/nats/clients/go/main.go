// Uses NATS's client for Go with its default settings. The first argument is the address of a server in a cluster. The program asks for
// that server to be stopped, and prints "passed" at its end. It asks the second address for JetStream.
package main

import (
	"fmt"
	"log"
	"os"
	"reflect"
	"sort"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
)

const patience = 2 * time.Minute

func main() {
	client, service := open(), open()
	passesHeaders(client, service)
	sharesWorkAndDrains(client)
	answersRequests(client, service)
	usesJetStream()
	movesToAnotherServer(client, service)
	fmt.Println("passed")
}

func open() *nats.Conn {
	return must(nats.Connect(os.Args[1]))
}

func passesHeaders(client, service *nats.Conn) {
	subscription := must(service.SubscribeSync("go.news.*"))
	check(service.Flush())
	headers := nats.Header{"Tag": {"a", "b"}, "city": {"Zürich"}}
	check(client.PublishMsg(&nats.Msg{Subject: "go.news.eu", Reply: "go.answers", Header: headers, Data: []byte("goal")}))

	message := must(subscription.NextMsg(patience))
	equal([]any{message.Subject, message.Reply, message.Header, string(message.Data)}, []any{"go.news.eu", "go.answers", headers, "goal"})
}

func sharesWorkAndDrains(client *nats.Conn) {
	members := []*nats.Conn{open(), open()}
	shares := []chan int{make(chan int, 400), make(chan int, 400)}
	for i, member := range members {
		share := shares[i]
		must(member.QueueSubscribe("go.jobs", "workers", func(job *nats.Msg) { share <- must(strconv.Atoi(string(job.Data))) }))
		member.SetClosedHandler(func(*nats.Conn) { close(share) })
		check(member.Flush())
	}
	var jobs, got []int
	for job := 0; job < 200; job++ {
		jobs = append(jobs, job)
		check(client.Publish("go.jobs", []byte(strconv.Itoa(job))))
	}
	check(client.Flush())

	for i, member := range members {
		check(member.Drain())
		before := len(got)
		for job := range shares[i] {
			got = append(got, job)
		}
		equal(len(got) > before, true)
	}
	sort.Ints(got)
	equal(got, jobs)
}

func answersRequests(client, service *nats.Conn) {
	must(service.Subscribe("go.shout", func(request *nats.Msg) { check(request.Respond(append(request.Data, '!'))) }))
	check(service.Flush())

	equal(string(must(client.Request("go.shout", []byte("hello"), patience)).Data), "hello!")
	_, err := client.Request("go.nobody", nil, patience)
	equal(err, nats.ErrNoResponders)
}

func movesToAnotherServer(client, service *nats.Conn) {
	await(func() bool { return len(client.DiscoveredServers()) > 0 && len(service.DiscoveredServers()) > 0 })
	first := client.ConnectedServerId()
	fmt.Println("stop the server")
	await(func() bool { return client.Stats().Reconnects > 0 && client.IsConnected() })

	equal(client.ConnectedServerId() != first, true)
	// The two can be on different servers, which learn of the subscriptions a little later.
	await(func() bool {
		answer, err := client.Request("go.shout", []byte("again"), time.Second)
		return err == nil && string(answer.Data) == "again!"
	})
}

// The test ends the program if it waits too long.
func await(condition func() bool) {
	for !condition() {
		time.Sleep(20 * time.Millisecond)
	}
}

func equal(actual, expected any) {
	if !reflect.DeepEqual(actual, expected) {
		log.Panicf("expected %v, not %v", expected, actual)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}
