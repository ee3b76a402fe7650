package relaycost

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zeebo/blake3"
	"golang.org/x/sys/unix"
)

const (
	// A round passes through the memory twice, which takes about as long as a round of a device's calibration. A shorter
	// round would more often fit between two pauses of a process whose CPU time is limited.
	memoryBytes, roundPasses = 8 << 20, 2
	// The median of the rounds ignores one stall of the machine.
	rounds = 3
	// stepBytes fit into the buffer of a socket, so one goroutine can write them and then read them.
	stepBytes = 64 << 10
)

// Measure returns the nanoseconds for one relayed byte, and needs about 0.1 s of CPU time. It reads elapsed time, like the
// calibration of a device, so a process that is paused in most rounds reports a longer time.
func Measure(now func() time.Time) (float64, error) {
	l, err := newLoop()
	if err != nil {
		return 0, fmt.Errorf("relaycost: connect two sockets: %w", err)
	}
	defer l.close()
	// A worker reuses the pages of its last witness, so the rounds share memory whose pages exist.
	// It is mapped, because the heap would keep it after the measurement.
	memory, err := unix.Mmap(-1, 0, memoryBytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED|unix.MAP_ANON)
	if err != nil {
		return 0, fmt.Errorf("relaycost: map shared memory: %w", err)
	}
	defer func() { _ = unix.Munmap(memory) }() // It fails only for memory that is not mapped.
	clear(memory)
	var times [rounds]time.Duration
	for i := range times {
		began := now()
		for range roundPasses {
			if err := l.relay(memory); err != nil {
				return 0, fmt.Errorf("relaycost: %w", err)
			}
		}
		times[i] = now().Sub(began)
	}
	slices.Sort(times[:])
	return float64(times[rounds/2]) / (roundPasses * memoryBytes), nil
}

// relay does the work of one participant. It receives each step into memory, hashes it and sends it
// on. The step that it has sent is the next that it receives.
func (l *loop) relay(memory []byte) error {
	hash, previous := blake3.New(), memory[:stepBytes]
	for step := range slices.Chunk(memory, stepBytes) {
		if _, err := l.sender.Write(previous); err != nil {
			return fmt.Errorf("send: %w", err)
		}
		if _, err := io.ReadFull(l.receiver, step); err != nil {
			return fmt.Errorf("receive: %w", err)
		}
		_, _ = hash.Write(step) // A hash returns no error.
		previous = step
	}
	return nil
}
