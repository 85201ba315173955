package holdfasttest_test

// These tests need HOLDFAST_BIN. Those of the optional packages are here too, so that they share a node.

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"holdfast.invalid/client/holdfasttest"
)

var background = context.Background()

func TestWithANode(t *testing.T) {
	t.Setenv("HOLDFAST_CONTEXT", "missing")
	t.Setenv("HOLDFAST_API_KEY", "wrong")
	var address string

	t.Run("running", func(t *testing.T) {
		node := holdfasttest.Start(t)
		address = node.Address
		for name, test := range map[string]func(*testing.T, *holdfasttest.Node){
			"avro": testAvro, "json": testJSON, "protobuf": testProtobuf, "tracing": testTracing,
		} {
			t.Run(name, func(t *testing.T) { test(t, node) })
		}
	})

	if connection, err := net.Dial("tcp", address); err == nil {
		connection.Close()
		t.Error("the node has not stopped")
	}
}

// TestChild is the test process of the tests below.
func TestChild(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		holdfasttest.Start(t)
		fmt.Println("started")
		time.Sleep(time.Minute)
	}
}

func child(launcher string) *exec.Cmd {
	command := exec.Command(os.Args[0], "-test.run=TestChild")
	command.Env = append(os.Environ(), "IS_CHILD=1", "HOLDFAST_BIN="+launcher, "TMPDIR="+filepath.Dir(launcher))
	return command
}

func TestStopsTheNodeOfAKilledTest(t *testing.T) {
	launcher := filepath.Join(t.TempDir(), "holdfast")
	check(t, os.WriteFile(launcher, []byte("#!/bin/sh\ntrap 'rm \"$0\"; exit' TERM\necho holdfast serves on\nwhile sleep 0.1; do :; done\n"), 0o700))
	test := child(launcher)
	output := must(test.StdoutPipe())
	check(t, test.Start())
	expect(t, must(bufio.NewReader(output).ReadString('\n')), "started\n")

	check(t, test.Process.Kill())
	_ = test.Wait()

	for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(20 * time.Millisecond) {
		if _, err := os.Stat(launcher); errors.Is(err, os.ErrNotExist) {
			return
		}
	}
	t.Error("the node has not stopped")
}

func TestSaysWhyANodeDoesNotStart(t *testing.T) {
	launcher := filepath.Join(t.TempDir(), "holdfast")
	output, _ := child(launcher).Output()
	expect(t, strings.Contains(string(output), "set HOLDFAST_BIN"), "true")

	check(t, os.WriteFile(launcher, []byte("#!/bin/sh\necho install Java >&2\nexit 1\n"), 0o700))
	output, _ = child(launcher).Output()
	expect(t, strings.Contains(string(output), "install Java"), "true")
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expect(t *testing.T, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
