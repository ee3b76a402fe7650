package p3_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
	"rpp-node/prover/platform/testenv"
)

// limitData lets the process take only so many more bytes, until the test ends.
func limitData(t *testing.T, more uint64) {
	_, line, _ := strings.Cut(string(must(os.ReadFile("/proc/self/status"))), "VmData:")
	var usedKiB uint64
	must(fmt.Sscan(line, &usedKiB))
	set := func(limit syscall.Rlimit) {
		if err := syscall.Setrlimit(syscall.RLIMIT_DATA, &limit); err != nil {
			t.Fatal(err)
		}
	}
	var old syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_DATA, &old); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set(old) })
	set(syscall.Rlimit{Cur: usedKiB<<10 + more, Max: old.Max})
}

// The limit applies to the whole process, so this test must not be parallel.
func TestProofsShareALimitOfTheSystem(t *testing.T) {
	testenv.FullOnly(t, "the race detector and emulators do not work under a limit on data")
	b := air.NewBuilder(field.KoalaBear, "zeros", 1, 0)
	b.AssertZero(b.Main(0))
	c := must(p3.Compile(p3.Config{Hiding: true, Threads: 2}, b))
	trace := matrix.New(1<<21, 1)
	limitData(t, 160<<20)
	var calls sync.WaitGroup
	for _, log := range []int{21, 14, 14, 14, 14, 14, 14} {
		calls.Go(func() {
			_, err := c.Prove(t.Context(), p3.Statement{LogHeights: []int{log}}, trace.Rows(0, 1<<log))
			if fits := log < 21; fits && err != nil || !fits && !errors.Is(err, p3.ErrMemory) {
				t.Errorf("2^%d rows: %v", log, err)
			}
		})
	}
	calls.Wait()
}
