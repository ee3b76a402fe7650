package registered

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
)

// leaveAddressSpace lets the process map only so many further bytes, until the result is called.
func leaveAddressSpace(t *testing.T, bytes uint64) (restore func()) {
	var pages uint64
	var old syscall.Rlimit
	statm, readErr := os.ReadFile("/proc/self/statm")
	_, scanErr := fmt.Sscan(string(statm), &pages)
	if err := errors.Join(readErr, scanErr, syscall.Getrlimit(syscall.RLIMIT_AS, &old)); err != nil {
		t.Fatal(err)
	}
	set := func(limit uint64) {
		if err := syscall.Setrlimit(syscall.RLIMIT_AS, &syscall.Rlimit{Cur: limit, Max: old.Max}); err != nil {
			t.Fatal(err)
		}
	}
	set(min(old.Cur, pages*uint64(os.Getpagesize())+bytes))
	return func() { set(old.Cur) }
}

// An invalid witness would fail the job for good, although other workers can prove it.
func TestDeviceWithoutMemoryForTheValuesDoesNotBlameTheJob(t *testing.T) {
	const logRows, width = 16, 256
	sc := newScene(logRows)
	sc.tables[0].PrepWidth, sc.tables[0].Prep = width, make([]field.Elem, width<<logRows)
	s := sc.system()
	s.PrepCap = make([]merkle.Digest, 1<<s.FRI.CapHeight)
	restore := func() {}
	_, err := Load(definition.EncodeBody(s), engine.KeyValues{Bytes: make([]byte, definition.ValuesBytes(s))}, 0, device.NewCPU(1), func(int64) error {
		restore = leaveAddressSpace(t, 96<<20) // enough for the runtime, but not for the values beside it
		return nil
	}, nil)
	restore()
	if !errors.As(err, new(*memory.ExhaustedError)) {
		t.Skipf("the system has not refused the memory (%v)", err) // An emulator ignores the limit.
	}
	if errors.As(err, new(*engine.InvalidWitness)) {
		t.Errorf("the job is blamed: %v", err)
	}
}
