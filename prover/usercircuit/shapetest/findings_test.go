package shapetest

import (
	"bytes"
	"flag"
	"os"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/lint"
)

var read = flag.String("read", "", "have BenchmarkFindings read the files `STEM`.circuit, STEM.statement and STEM.traces instead of making shape H")

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestShapesHaveNoFinding(t *testing.T) {
	definition, _, _ := H.WithLogRows(8).Files(t)
	for name, report := range map[string]lint.Report{
		"A": lint.Check(A.System(t).Circuit, lint.Options{}),
		"B": lint.Check(B.System(t).Circuit, lint.Options{}),
		"H": must(usercircuit.File(definition)).Findings(custom.Knowledge{}),
	} {
		for _, finding := range report.Findings {
			t.Errorf("%s: %s", name, finding)
		}
	}
}

// BenchmarkFindings compares the CPU time of a circuit's check with that of its proof. -log-rows gives the height of H.
func BenchmarkFindings(b *testing.B) {
	var files [3][]byte
	if *read == "" {
		files[0], files[1], files[2] = H.WithLogRows(*logRows).Files(b)
	} else {
		for i, suffix := range []string{".circuit", ".statement", ".traces"} {
			files[i] = must(os.ReadFile(*read + suffix))
		}
	}
	cpu := device.NewCPU(1)
	c := must(usercircuit.File(files[0]))
	st := must(usercircuit.Statement(files[1], c))
	start := cpuTime(b)
	for b.Loop() {
		if report := c.Findings(custom.Knowledge{Statement: st}); len(report.Findings)+len(report.Unchecked) > 0 {
			b.Fatal(report)
		}
	}
	check := (cpuTime(b) - start) / time.Duration(b.N)
	key := must(c.NewKey(engine.KeyOrdinary, cpu))
	defer key.Release()
	traces := must(st.ReadTraces(custom.TraceFile{Data: bytes.NewReader(files[2]), Size: int64(len(files[2]))}, cpu))
	start = cpuTime(b)
	must(key.Prove(engine.ProvingPlan{}, traces, new(custom.Seed), engine.Options{Device: cpu, Plan: shard.DefaultPlan()}))
	b.ReportMetric(1000*check.Seconds(), "cpu-ms/op")
	b.ReportMetric(100*check.Seconds()/(cpuTime(b)-start).Seconds(), "%-of-proof")
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
