package pipe

import (
	"bytes"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/memory"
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
	c := serveWith(t, &Server{MemoryBytes: memoryBytes, Available: func() int64 { return 0 }})
	c.server.budget.update(func() { c.server.budget.timer = time.NewTimer(time.Hour) })
	return c
}

// leftBy makes a proof, and returns it with the number of bytes that stay mapped after the call.
func (c *client) leftBy(j *job, request []byte) (proof []byte, mapped int64) {
	proof = c.proveWith(j, request).payload
	c.awaitStates()
	mapped, _ = memory.Mapped()
	return proof, mapped
}

func TestBuffersStayOnlyWhereMemoryIsPlentiful(t *testing.T) {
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
	if !inOwnProcess(t) {
		return
	}
	j := newJobWith(14, 60, 0, 3, system.Hiding{RandomCodewords: 4})
	c := startUntimed(t, 4096*mib)
	c.version = version2
	_, left := c.leftBy(j, withSeed(j.request(actionProve), seedA))
	extension := memory.Get(64 << 18)
	if now, _ := memory.Mapped(); now != left || slices.Max(extension) != 0 {
		t.Errorf("the extension's buffer was kept: %v; its largest word is %d", now == left, slices.Max(extension))
	}
}
