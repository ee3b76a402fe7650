//go:build unix

package kernels_test

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"runtime/pprof"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/testenv"
)

// An operation is a hot path of the prover, and the kernels that it must run with every vector set.
type operation struct {
	dir string // of the package, below prover
	// kernels are regular expressions for the names of assembly functions, without the suffix of the set.
	// With its subroutines, each function must take at least a twentieth of the operation's time, or 1/300 of it if
	// smallShare is set.
	kernels    []string
	smallShare bool
	run        func()
	except     []exception
}

// An exception is a known case in which an operation does not run the kernels of the active set.
type exception struct {
	set, runs kernels.Set
	when      bool
	reason    string
}

// sharedBySets has the small functions that a wider set takes from a narrower set on purpose. A profile samples them only now and then.
var sharedBySets = []string{"rpp-node/prover/goldilocks/engine/ntt.expandAVX2"}

// An expectation is an operation with the functions that have not yet appeared in a profile.
type expectation struct {
	run      func()
	missing  []*regexp.Regexp
	lastTurn time.Duration
}

// suffix ends the name of every assembly function of a set.
func suffix(s kernels.Set) string { return strings.ToUpper(s.String()) }

func (o operation) expect(s kernels.Set) expectation {
	e := expectation{run: o.run, lastTurn: lastTurn}
	if o.smallShare {
		e.lastTurn = smallShareLastTurn
	}
	for _, name := range o.kernels {
		// The name of a function that is local to its assembly file has no package.
		e.missing = append(e.missing, regexp.MustCompile("^(rpp-node/prover/"+o.dir+`\.)?(`+name+")"+suffix(s)+"$"))
	}
	return e
}

// All sets compute the same bytes, so no other test notices an operation that falls back to a narrower
// set. This test finds the functions that really run in a CPU profile.
func TestEveryOperationRunsTheActiveSet(t *testing.T) {
	testenv.Long(t)
	defer kernels.Use(kernels.Active())
	vectorSets := kernels.Supported()[1:]
	for _, set := range vectorSets {
		t.Run(set.String(), func(t *testing.T) {
			kernels.Use(set)
			var regular, excepted []expectation
			for _, o := range operations(t) {
				i := slices.IndexFunc(o.except, func(e exception) bool { return e.set == set && e.when })
				if i < 0 {
					regular = append(regular, o.expect(set))
					continue
				}
				e := o.except[i]
				t.Logf("%s %s runs the set %s: %s", o.dir, o.kernels, e.runs, e.reason)
				if e.runs != kernels.Portable {
					excepted = append(excepted, o.expect(e.runs))
				}
			}
			for _, name := range observe(t, regular) {
				if !slices.Contains(sharedBySets, name) && slices.ContainsFunc(vectorSets, func(s kernels.Set) bool { return s != set && strings.HasSuffix(name, suffix(s)) }) {
					t.Errorf("%s ran, which belongs to another set", name)
				}
			}
			observe(t, excepted)
		})
	}
}

func TestEveryPackageWithAssemblyIsListed(t *testing.T) {
	unlisted := map[string]bool{}
	err := fs.WalkDir(os.DirFS("../.."), ".", func(name string, _ fs.DirEntry, err error) error {
		if name == "rust" || name == "gpu" { // These folders have no CPU kernels.
			return fs.SkipDir
		}
		if path.Ext(name) == ".s" {
			unlisted[path.Dir(name)] = true
		}
		return err
	})
	if err != nil || len(unlisted) == 0 {
		t.Fatalf("found assembly in %d packages: %v", len(unlisted), err)
	}
	for _, o := range operations(t) {
		delete(unlisted, o.dir)
	}
	for dir := range unlisted {
		t.Errorf("prover/%s has assembly; add its hot kernels to operations_test.go", dir)
	}
}

// The profiler takes a sample every 10 ms of CPU time. In the last turn, a function with the required share of
// an operation's time escapes all samples with a probability below 10^-8.
const (
	firstTurn          = 15 * time.Millisecond
	lastTurn           = 256 * firstTurn
	smallShareLastTurn = 16 * lastTurn
)

// observe runs the operations for longer and longer turns, until all expected functions have appeared.
// It returns the names of all functions that it has seen.
func observe(t *testing.T, pending []expectation) (seen []string) {
	for turn := firstTurn; len(pending) > 0; turn *= 2 {
		names := profile(t, func() {
			for _, e := range pending {
				for end := cpuTime(t) + turn; cpuTime(t) < end; {
					for range 8 {
						e.run()
					}
				}
			}
		})
		for i := range pending {
			pending[i].missing = slices.DeleteFunc(pending[i].missing, func(r *regexp.Regexp) bool {
				return slices.ContainsFunc(names, r.MatchString)
			})
		}
		pending = slices.DeleteFunc(pending, func(e expectation) bool { return len(e.missing) == 0 })
		for _, e := range pending {
			if turn >= e.lastTurn {
				t.Errorf("no function ran that matches %s", e.missing)
			}
		}
		pending = slices.DeleteFunc(pending, func(e expectation) bool { return turn >= e.lastTurn })
		seen = append(seen, names...)
	}
	slices.Sort(seen)
	return slices.Compact(seen)
}

func cpuTime(t *testing.T) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// profile returns the strings of a CPU profile, which include the names of the sampled functions.
func profile(t *testing.T, work func()) []string {
	var compressed bytes.Buffer
	if err := pprof.StartCPUProfile(&compressed); err != nil {
		t.Fatal(err)
	}
	work()
	pprof.StopCPUProfile()
	r, err := gzip.NewReader(&compressed)
	if err != nil {
		t.Fatal(err)
	}
	message, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return stringTable(t, message)
}

// stringTable reads field 6 of the protocol buffer of a profile.
func stringTable(t *testing.T, message []byte) (table []string) {
	const stringField, lengthDelimited = 6, 2
	r := bytes.NewBuffer(message)
	number := func() uint64 {
		v, err := binary.ReadUvarint(r)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	for r.Len() > 0 {
		// Every field of a profile is a number, or a length followed by that many bytes.
		if key, value := number(), number(); key&7 == lengthDelimited {
			if content := r.Next(int(value)); key>>3 == stringField {
				table = append(table, string(content))
			}
		}
	}
	return table
}
