package holdfast

// The tests need HOLDFAST_ADDRESS and HOLDFAST_CERTIFICATES for the administrator of a secured node, and BILLING_PASSWORD
// and BILLING_KEY of the user billing, who has no permissions.

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pb "holdfast.invalid/client/holdfastv1"
)

const patience = time.Minute

var background = context.Background()

func variable(name string) string {
	return os.Getenv("HOLDFAST_" + name)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func limited(t *testing.T) (context.Context, func()) {
	ctx, stop := context.WithTimeout(background, patience)
	t.Cleanup(stop)
	return ctx, stop
}

func await(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for began := time.Now(); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Since(began) > patience {
			t.Fatalf("waited too long for %s", what)
		}
	}
}

// task is a function that runs in a goroutine.
type task chan error

func start(run func() error) task {
	ended := make(task, 1)
	go func() {
		defer func() {
			if cause := recover(); cause != nil {
				ended <- fmt.Errorf("panic: %v", cause)
			}
		}()
		ended <- run()
	}()
	return ended
}

func (ended task) result(t *testing.T) error {
	t.Helper()
	await(t, "the end of a call", func() bool { return len(ended) > 0 })
	return <-ended
}

// list collects the texts of several goroutines.
type list struct {
	mutex sync.Mutex
	texts []string
}

func (l *list) add(text string) int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.texts = append(l.texts, text)
	return len(l.texts)
}

func (l *list) Write(text []byte) (int, error) {
	l.add(string(text))
	return len(text), nil
}

func (l *list) all() []string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return append([]string(nil), l.texts...)
}

func (l *list) sorted() []string {
	texts := l.all()
	sort.Strings(texts)
	return texts
}

func (l *list) await(t *testing.T, part string) {
	t.Helper()
	await(t, part, func() bool { return strings.Contains(fmt.Sprint(l.all()), part) })
}

func reporting(t *testing.T, config Config) (*Client, *list) {
	reports := &list{}
	config.OnRetry = func(err error) { reports.add(err.Error()) }
	return connect(t, config), reports
}

// counting returns a client and the number of its calls.
func counting(t *testing.T) (*Client, *atomic.Int32) {
	calls := &atomic.Int32{}
	key := must(pb.NewSecurityServiceClient(connect(t, Config{})).CreateApiKey(background, &pb.CreateApiKeyRequest{User: "admin"}))
	return connect(t, Config{Certificates: folderWithAuthority(t), Login: func(ctx context.Context) (string, error) {
		calls.Add(1)
		return Bearer(key.Secret)(ctx)
	}}), calls
}

func closedAddress() string {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	return listener.Addr().String()
}

func uniqueName(t *testing.T) string {
	return fmt.Sprint(t.Name(), time.Now().UnixNano())
}

func numbers(count int) (values []string) {
	for i := 0; i < count; i++ {
		values = append(values, fmt.Sprint(i))
	}
	return values
}

func ignore(string) error { return nil }

func joining(topic string) *pb.ConsumeOpen {
	return &pb.ConsumeOpen{Group: topic, Topics: []string{topic}, CreateWith: &pb.ConsumerGroupConfig{}}
}

func polling(topic string) *pb.PollRequest {
	return &pb.PollRequest{Topic: topic, Group: "g", CreateWith: &pb.QueueConfig{}}
}

func describe(client *Client, group string) *pb.DescribeConsumerGroupResponse {
	return must(pb.NewConsumerGroupServiceClient(client).DescribeConsumerGroup(background, &pb.DescribeConsumerGroupRequest{Name: group}))
}

func queueOf(client *Client, topic string) *pb.QueuePartition {
	request := &pb.DescribeQueueGroupRequest{Topic: topic, Name: "g"}
	return must(pb.NewQueueGroupServiceClient(client).DescribeQueueGroup(background, request)).Partitions[0]
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func expect(t *testing.T, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func connect(t *testing.T, config Config) *Client {
	client := must(NewClient(config))
	client.current.Store(0)
	t.Cleanup(client.Close)
	return client
}

func newTopic(t *testing.T, values ...string) (*Client, string) {
	t.Parallel()
	client, topic := connect(t, Config{OnRetry: func(err error) { log.Printf("%q", err) }}), uniqueName(t)
	expect(t, client.EnsureTopic(background, topic, nil), "<nil>")
	must(client.NewProducer(topic).Send(background, records(values...)...))
	return client, topic
}

func records(values ...string) (all []*pb.Record) {
	for _, value := range values {
		all = append(all, &pb.Record{Value: []byte(value)})
	}
	return all
}

func onValue(handle func(string) error) Handler {
	return Handler{Record: func(_ string, stored *pb.StoredRecord) error { return handle(string(stored.Record.Value)) }}
}

func stored(client *Client, topic string) (values []string) {
	err := client.Read(background, &pb.FollowRequest{Topic: topic, StopAtEnd: true}, onValue(func(value string) error {
		values = append(values, value)
		return nil
	}))
	return must(values, err)
}

// proxy is another address of the node. While it is mute, requests arrive but responses do not.
type proxy struct {
	address string
	isMute  atomic.Bool
	open    sync.Map
	isDown  atomic.Bool
}

func newProxy(t *testing.T) *proxy {
	host, _, _ := net.SplitHostPort(variable("ADDRESS"))
	listener := must(net.Listen("tcp", host+":0"))
	t.Cleanup(func() { listener.Close() })
	p := &proxy{address: listener.Addr().String()}
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			if p.open.Store(near, nil); p.isDown.Load() {
				near.Close()
			} else {
				go p.forward(near, must(net.Dial("tcp", variable("ADDRESS"))))
			}
		}
	}()
	return p
}

// cut closes the connections that are open.
func (p *proxy) cut() {
	p.open.Range(func(near, _ any) bool {
		near.(net.Conn).Close()
		return true
	})
}

func (p *proxy) forward(near, far net.Conn) {
	go func() {
		io.Copy(far, near)
		far.Close()
	}()
	defer near.Close()
	buffer := make([]byte, 1<<16)
	for length, err := far.Read(buffer); err == nil; length, err = far.Read(buffer) {
		if !p.isMute.Load() {
			near.Write(buffer[:length])
		}
	}
}
