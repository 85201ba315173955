// Package burst is what the programs share: each produces records of 1,000 bytes at once, and reads them as a member of a group.
// Their arguments are the address of a node, a topic that exists, and the number of records.
package burst

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"log"
	"os"
	"strconv"
	"sync"
)

const recordBytes = 1000

// Burst is the records of one run, and knows which of them were read.
type Burst struct {
	Address, Topic string
	// Done is closed when all records were read.
	Done chan struct{}

	records int
	lock    sync.Mutex
	read    map[uint32]bool
}

func New() *Burst {
	records, err := strconv.Atoi(os.Args[3])
	Check(err)
	return &Burst{Address: os.Args[1], Topic: os.Args[2], Done: make(chan struct{}), records: records, read: map[uint32]bool{}}
}

// Each makes the records. A value has a checksum, its number, and bytes that cannot be compressed.
func (b *Burst) Each(send func(key, value []byte)) {
	for number := uint32(0); number < uint32(b.records); number++ {
		value := make([]byte, recordBytes)
		rand.Read(value)
		binary.BigEndian.PutUint32(value[4:], number)
		binary.BigEndian.PutUint32(value, crc32.ChecksumIEEE(value[4:]))
		send(value[4:8], value)
	}
}

// Read checks a value, and says whether it was the last one that was missing.
func (b *Burst) Read(value []byte) bool {
	if len(value) != recordBytes || binary.BigEndian.Uint32(value) != crc32.ChecksumIEEE(value[4:]) {
		log.Fatalf("a damaged value of %d bytes", len(value))
	}
	b.lock.Lock()
	defer b.lock.Unlock()
	before := len(b.read)
	b.read[binary.BigEndian.Uint32(value[4:])] = true
	isLast := before < b.records && len(b.read) == b.records
	if isLast {
		close(b.Done)
	}
	return isLast
}

// Pass waits until all records were read, and says so.
func (b *Burst) Pass() {
	<-b.Done
	fmt.Println("passed")
}

// Check ends the program after an error.
func Check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
