package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/bench"
	"rpp-node/prover/platform/testenv"
)

// TestMemoryGate runs benchmarks, from the consensus-sized one up, as processes of their
// own, and compares the peak that was predicted with the one that the system measured. A
// limit below the prediction of frugal mode is refused before work starts; at the prediction
// the proof is made within it. Families do the same with the memory that a cluster admits a job with.
func TestMemoryGate(t *testing.T) {
	testenv.Gate(t, "gate-memory")
	small := !testenv.FullSize(t)
	bin := filepath.Join(t.TempDir(), "rpp-node")
	if out, err := exec.Command("go", "build", "-o", bin, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cells := []struct {
		circuit, profile string
		rows             []int
	}{
		{"poseidon2", "bench", []int{15, 16, 17}},
		{"keccak-f", "bench", []int{14, 15, 16}},
		{"fibonacci", "bench", []int{20, 22}},
		{"p2-lookups", "production", []int{15, 16, 17}},
	}
	runs, worst := 0, 0.0
	if os.Getenv("FAMILY") != "" {
		cells = nil
	}
	for _, c := range cells {
		for i, rows := range c.rows {
			for _, hash := range []string{"poseidon2", "keccak"} {
				for _, threads := range []int{1, 2} {
					if small && (i > 0 || hash == "poseidon2") {
						continue
					}
					off := checkPrediction(t, bin, c.circuit, c.profile, rows, hash, threads)
					runs, worst = runs+1, max(worst, math.Abs(off))
				}
			}
		}
	}
	if cells != nil {
		off := checkPrediction(t, bin, "poseidon2", "bench", 16, "keccak", 2, "--frugal")
		runs, worst = runs+1, max(worst, math.Abs(off))
	}
	jobs := jobsWithinTheLimit
	if small {
		jobs = 2
	}
	f := gateFamilyMemory(t, bin, jobs)
	fmt.Printf("memory runs=%d worst_error=%.1f%% keys=%d jobs=%d over=%d closest=%.1f%%\n", runs, 100*worst, f.keys, f.jobs, f.over, 100*f.closest)
	if runs+f.jobs == 0 {
		t.Error("nothing ran")
	}
}

var neededMemory = regexp.MustCompile(`E214-memory-limit.*needs (\d+) MiB`)

// limitFlags returns the flags for a limit on memory, or none for 0.
func limitFlags(bytes int64) []string {
	if bytes == 0 {
		return nil
	}
	return []string{fmt.Sprintf("--memory-limit=%dB", bytes)}
}

// checkPrediction returns how far the prediction is from the measured peak, as a part of
// it.
func checkPrediction(t *testing.T, bin, circuit, profile string, rows int, hash string, threads int, flags ...string) float64 {
	t.Helper()
	args := []string{"bench", "--circuit", circuit, "--profile", profile, "--log-rows", fmt.Sprint(rows), "--hash", hash, "--threads", fmt.Sprint(threads), "--json"}
	args = append(args, flags...)
	cell := strings.Join(args[1:], " ")
	run := func(limit int64) bench.Result {
		out, err := exec.Command(bin, append(args, limitFlags(limit)...)...).Output()
		if err != nil {
			t.Fatalf("%s, limit %d: %v", cell, limit, err)
		}
		var r bench.Result
		if err := json.Unmarshal(out, &r); err != nil {
			t.Fatal(err)
		}
		return r
	}
	r := run(1 << 40)
	off := float64(r.Predicted-r.PeakBytes) / float64(r.PeakBytes)
	t.Logf("%s: predicted %d MiB, measured %d MiB", cell, r.Predicted>>20, r.PeakBytes>>20)
	if math.Abs(off) > 0.1 {
		t.Errorf("%s: predicted %d MiB, measured %d MiB", cell, r.Predicted>>20, r.PeakBytes>>20)
	}
	if free := run(0); free.PeakBytes > free.Predicted {
		t.Errorf("%s: without a limit, predicted %d MiB, measured %d MiB", cell, free.Predicted>>20, free.PeakBytes>>20)
	}
	limit := ((r.Predicted + 1<<20 - 1) >> 20) << 20
	if kept := run(limit); kept.PeakBytes > limit {
		t.Errorf("%s: %d bytes at a limit of %d", cell, kept.PeakBytes, limit)
	}
	refused := int64(1 << 20)
	if r.Frugal {
		refused = limit - 1<<20
	}
	out, err := exec.Command(bin, append(args, "--memory-limit", fmt.Sprint(refused))...).CombinedOutput()
	named := neededMemory.FindSubmatch(out)
	if err == nil || named == nil {
		t.Fatalf("%s: a limit of %d bytes: %v, %s", cell, refused, err, out)
	}
	least, _ := strconv.ParseInt(string(named[1]), 10, 64)
	if least<<20 > limit || least<<20 <= refused {
		t.Errorf("%s: the refusal of %d bytes names %d MiB, and %d bytes suffice", cell, refused, least, limit)
	}
	return off
}
