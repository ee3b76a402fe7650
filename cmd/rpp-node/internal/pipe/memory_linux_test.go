//go:build !portable

package pipe

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

// inOwnProcess runs the test again in a new process, because all engines of a process share their buffers.
// It returns true in that process.
func inOwnProcess(t *testing.T) bool {
	const inside = "RPP_PIPETEST_INSIDE"
	if os.Getenv(inside) != "" {
		return true
	}
	cmd := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), inside+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

// startUntimed starts an engine whose ledger decides only after events, so that no pause frees its buffers.
func startUntimed(t *testing.T, memoryBytes int64) *client {
	server := &Server{MemoryBytes: memoryBytes, Available: func() int64 { return 0 }}
	// This runs before the first event, which would start the real timer.
	server.AfterGreeting = func() {
		server.budget.update(func() { server.budget.timer = time.NewTimer(time.Hour) })
	}
	return serveWith(t, server)
}

// leftBy makes a proof, and returns it with the number of bytes that stay mapped after the call.
func (c *client) leftBy(j *job, request []byte) (proof []byte, mapped int64) {
	proof = c.proveWith(j, request).payload
	c.awaitStates()
	mapped, _ = memory.Mapped()
	return proof, mapped
}

func TestBuffersStayOnlyWhereMemoryIsPlentiful(t *testing.T) {
	testenv.Long(t)
	if !inOwnProcess(t) {
		return
	}
	j := newJobWith(15, 64, 0, 3, system.Hiding{})
	want, left := startUntimed(t, 256*mib).leftBy(j, j.request(actionProve))
	if left > keptBytes {
		t.Errorf("%d MiB stay mapped although memory is short", left/mib)
	}
	c := startUntimed(t, 4096*mib)
	for call := range 3 {
		if proof, left := c.leftBy(j, j.request(actionProve)); !bytes.Equal(proof, want) || left < largeBytes {
			t.Errorf("call %d: %d MiB stay mapped; the proof is the same: %v", call, left/mib, bytes.Equal(proof, want))
		}
	}
}

func TestKeptBuffersHoldNothingOfAHidingProof(t *testing.T) {
	testenv.Long(t)
	if !inOwnProcess(t) {
		return
	}
	j := newJobWith(14, 60, 0, 3, system.Hiding{RandomCodewords: 4})
	c := startUntimed(t, 4096*mib)
	_, left := c.leftBy(j, j.requestWith(fields{seed: seedA}))
	extension := memory.Get(64 << 18)
	if now, _ := memory.Mapped(); now != left || slices.Max(extension) != 0 {
		t.Errorf("the extension's buffer was kept: %v; its largest word is %d", now == left, slices.Max(extension))
	}
}

func TestSharedMemoryIsReturnedOnlyWhereItMayStay(t *testing.T) {
	testenv.Long(t)
	if !inOwnProcess(t) {
		return
	}
	plain, hiding := newJobWith(15, 64, 0, 3, system.Hiding{}), newJobWith(10, 4, 0, 1, system.Hiding{RandomCodewords: 4})
	for _, c := range []struct {
		name     string
		memory   int64
		hidden   bool
		returned bool
	}{
		{"plentiful memory", 4096 * mib, false, true},
		{"short memory", 256 * mib, false, false},
		{"after a hiding proof", 4096 * mib, true, false},
	} {
		client := startUntimed(t, c.memory)
		if c.hidden {
			client.leftBy(hiding, hiding.requestWith(fields{seed: seedA}))
		}
		shared := os.NewFile(uintptr(must(unix.MemfdCreate("traces", unix.MFD_CLOEXEC))), "traces")
		defer shared.Close()
		client.newMemory = func() *os.File {
			must(shared.Seek(0, io.SeekStart))
			return os.NewFile(uintptr(must(unix.Dup(int(shared.Fd())))), "traces")
		}
		for range 2 {
			returned := client.prove(plain).returned
			client.awaitStates()
			allocated := must(shared.Stat()).Sys().(*syscall.Stat_t).Blocks * 512
			if returned != c.returned || allocated >= 8*mib != c.returned {
				t.Errorf("%s: returned is %v, and %d bytes stay allocated", c.name, returned, allocated)
			}
		}
	}
}
