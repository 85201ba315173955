// Package holdfasttest starts a node of Holdfast for a test.
package holdfasttest

import (
	"fmt"
	"math/rand"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	holdfast "holdfast.invalid/client"
)

const (
	startTimeout  = 2 * time.Minute
	stopTimeout   = 30 * time.Second
	startAttempts = 3
	// The node ends with the standard input, which closes even if the test process is killed.
	launchScript = `exec 3<&0; (read -r line <&3; kill $$) & exec "$@"`
)

// Node is a running "holdfast dev" without topics.
type Node struct {
	// Address is the HOST:PORT of the API.
	Address string
	// Client is closed at the end of the test.
	Client *holdfast.Client
}

// Start starts a node on free ports, and waits until it is ready. The node and its data go away at the end of the test.
// The launcher is $HOLDFAST_BIN, or else holdfast on the PATH. Other variables HOLDFAST_* and contexts have no effect.
func Start(t testing.TB) *Node {
	t.Helper()
	name := os.Getenv("HOLDFAST_BIN")
	if name == "" {
		name = "holdfast"
	}
	launcher, err := exec.LookPath(name)
	if err != nil {
		t.Fatalf("set HOLDFAST_BIN to the launcher of Holdfast, or put holdfast on the PATH: %v", err)
	}
	// Another process can take a port before the node does.
	address, err := launch(t, launcher)
	for attempt := 1; err != nil && attempt < startAttempts; attempt++ {
		address, err = launch(t, launcher)
	}
	if err != nil {
		t.Fatal(err)
	}
	client, err := holdfast.NewClient(holdfast.Config{Addresses: address, IgnoreEnvironment: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return &Node{Address: address, Client: client}
}

func launch(t testing.TB, launcher string) (address string, err error) {
	port := freePorts()
	output, err := os.Create(filepath.Join(t.TempDir(), "node.log"))
	if err != nil {
		return "", err
	}
	defer output.Close()
	node := exec.Command("sh", "-c", launchScript, "sh", launcher, "dev", "--port", strconv.Itoa(port))
	node.Stdout, node.Stderr, node.Env = output, output, []string{}
	for _, variable := range os.Environ() {
		if !strings.HasPrefix(variable, "HOLDFAST_") {
			node.Env = append(node.Env, variable)
		}
	}
	input, err := node.StdinPipe()
	if err == nil {
		err = node.Start()
	}
	if err != nil {
		return "", err
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = node.Wait() // the output says more than the exit code
	}()
	t.Cleanup(func() {
		defer time.AfterFunc(stopTimeout, func() { _ = node.Process.Kill() }).Stop()
		input.Close()
		<-ended
	})
	for began := time.Now(); ; {
		select {
		case <-ended:
			return "", fmt.Errorf("holdfast dev has ended with %v:\n%s", node.ProcessState, read(output))
		case <-time.After(50 * time.Millisecond):
		}
		if strings.Contains(read(output), "holdfast serves on") {
			return loopback(port), nil
		} else if time.Since(began) > startTimeout {
			t.Fatalf("holdfast dev is not ready after %v:\n%s", startTimeout, read(output))
		}
	}
}

func read(file *os.File) string {
	text, _ := os.ReadFile(file.Name()) // the next round tries again
	return string(text)
}

// freePorts returns the first of four ports. They are below those that the system gives to outgoing connections.
func freePorts() (port int) {
	random := rand.New(rand.NewSource(time.Now().UnixNano()))
	for attempt := 0; attempt < 100; attempt++ {
		if port = 10_000 + random.Intn(20_000); isFree(port) && isFree(port+1) && isFree(port+2) && isFree(port+3) {
			break
		}
	}
	return port
}

func isFree(port int) bool {
	listener, err := net.Listen("tcp", loopback(port))
	return err == nil && listener.Close() == nil
}

func loopback(port int) string {
	return "127.0.0.1:" + strconv.Itoa(port)
}
