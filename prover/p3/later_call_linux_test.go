//go:build !portable && !race

// The race detector has page faults of its own in its shadow memory, which this file would count.

package p3_test

import (
	"context"
	"syscall"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
)

// A program that proves in a loop must not pay for new pages in every call.
func TestLaterCallFindsItsPages(t *testing.T) {
	const logRows, width = 13, 128
	b := air.NewBuilder(field.KoalaBear, "zeros", width, 0)
	for c := range width {
		b.AssertBool(b.Main(c))
	}
	circuit, err := p3.Compile(p3.Config{Threads: 1}, b)
	if err != nil {
		t.Fatal(err)
	}
	defer circuit.Close()
	st, err := circuit.Statement(p3.Integers{LogHeights: []int{logRows}, Publics: [][]uint64{{}}})
	if err != nil {
		t.Fatal(err)
	}
	trace := matrix.New(1<<logRows, width)
	var before, after syscall.Rusage
	for range 3 {
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &before)
		if _, err := circuit.Prove(context.Background(), st, trace); err != nil {
			t.Fatal(err)
		}
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &after)
	}
	const extensionPages = 4 * width << logRows * 4 / 4096
	if faults := after.Minflt - before.Minflt; faults > extensionPages/2 {
		t.Errorf("the third call has %d page faults, and its extended trace has %d pages", faults, extensionPages)
	}
}
