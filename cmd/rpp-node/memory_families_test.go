package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/admission"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/soundness"
)

// jobsWithinTheLimit are proved one after the other by a device that may take exactly what is
// predicted for one: by each at full scale.
const jobsWithinTheLimit = 20

// familyMemory is what the gate found over all families.
type familyMemory struct {
	keys, jobs int
	over       int     // runs that took more than predicted
	closest    float64 // the largest part of its prediction that a run took
}

// gateFamilyMemory proves full witnesses of every variant, in each version and with both
// trees, on a worker's device and by the command, each with exactly the memory that admission
// counts on. A variant whose frugal mode saves much is also proved with the least memory, without a flag.
// FAMILY names a single one.
func gateFamilyMemory(t *testing.T, bin string, jobs int) (found familyMemory) {
	profile := soundness.Profiles()[0]
	dir := t.TempDir()
	for _, f := range circuit.Families() {
		if one := os.Getenv("FAMILY"); one != "" && one != f.Name {
			continue
		}
		for i := range f.Variants {
			v := &f.Variants[i]
			if v.Name == "segment-512" && !testenv.FullSize(t) {
				continue // it has the shapes of block-512
			}
			witness, err := f.SampleOf(circuit.SampleOptions{Variant: v.Name, Size: v.Capacity, Seed: 1})
			if err == nil {
				witness, err = v.Take(witness)
			}
			if err != nil {
				t.Fatalf("%s/%s: %v", v.Family, v.Name, err)
			}
			for k, hash := range []merkle.Kind{merkle.Poseidon2, merkle.Keccak} {
				threads := 1 + (i+k)%2
				g := &familyRun{t: t, bin: bin, dir: dir, threads: threads, name: fmt.Sprintf("%s/%s version %d, %s, %d threads", v.Family, v.Name, v.Version, hash, threads)}
				g.prepare(v, witness, profile, hash)
				g.prove(&found, v, hash, jobs, g.plans[0])
				if peak, most := g.byCommand(v, hash, 0), admission.UnlimitedPeak(g.plans[0].Footprint); peak > most {
					found.over++
					t.Errorf("%s: took %d KiB without a limit, predicted %d", g.name, peak>>10, most>>10)
				}
				lean := g.plans.Smallest()
				savesMuch := lean.Footprint.Peak < g.plans[0].Footprint.Peak*3/4
				if savesMuch && (k == 0 || testenv.FullSize(t)) {
					g.prove(&found, v, hash, min(jobs, 2), lean)
				}
				found.keys++
			}
		}
	}
	return found
}

// familyRun is a job of one key, and the memory that is predicted for it.
type familyRun struct {
	t        *testing.T
	bin, dir string
	name     string
	threads  int
	task     worker.Task
	plans    engine.ProvingPlans
	limit    int64               // of the runs at hand
	files    map[[32]byte][]byte // the latest proof under each key
}

// prove runs the job on a device and by the command, with exactly the memory of a plan.
func (g *familyRun) prove(found *familyMemory, v *circuit.Variant, hash merkle.Kind, jobs int, plan engine.ProvingPlan) {
	g.limit = engine.Mebibytes(plan.Footprint.Peak) << 20
	for _, peak := range append(g.onDevice(jobs), g.byCommand(v, hash, g.limit)) {
		part := float64(peak) / float64(g.limit)
		found.closest = max(found.closest, part)
		if part > 1 {
			found.over++
			g.t.Errorf("%s: took %d KiB, predicted %d", g.name, peak>>10, g.limit>>10)
		}
		found.jobs++
	}
}

// compare checks that all runs with one key give the same proof file. The command may take a newer version of the circuit.
func (g *familyRun) compare(file []byte) {
	f, err := container.Decode(file)
	g.must(err)
	if earlier, known := g.files[f.Fingerprint]; known && !bytes.Equal(file, earlier) {
		g.t.Errorf("%s: the proof differs under a limit of %d MiB", g.name, g.limit>>20)
	}
	g.files[f.Fingerprint] = file
}

func (g *familyRun) must(err error) {
	g.t.Helper()
	if err != nil {
		g.t.Fatalf("%s: %v", g.name, err)
	}
}

func (g *familyRun) prepare(v *circuit.Variant, w circuit.Witness, profile soundness.Profile, hash merkle.Kind) {
	dev := device.NewCPU(g.threads)
	vk, err := derive.Verifying(v, profile, hash, dev)
	g.must(err)
	pk, err := derive.Proving(vk, v.Circuit(), 0, dev)
	g.must(err)
	defer pk.Release()
	g.task.Key = derive.Encode(vk, pk)
	p := &family.Prepared{Variant: v, Witness: w}
	g.task.Spec, g.task.Witness, err = p.Spec(vk, 0)
	g.must(err)
	shape, err := new(family.Predictor).Dimensions(g.task.Spec, g.threads)
	g.must(err)
	g.files = map[[32]byte][]byte{}
	g.plans = shape.Plans(engine.Mode{})
}

// onDevice proves the job again and again on a worker's device, and returns what each took.
func (g *familyRun) onDevice(jobs int) (peaks []int64) {
	d, err := child.Open(context.Background(), child.Options{
		Name: "gate", Command: []string{g.bin, "device", "--threads", strconv.Itoa(g.threads), fmt.Sprintf("--memory-limit=%dB", g.limit)},
		Env: os.Environ(), Threads: g.threads, MemoryBytes: g.limit, Log: slog.New(slog.DiscardHandler), Now: time.Now,
	})
	g.must(err)
	defer d.Close()
	for range jobs {
		task := g.task
		task.Witness = bytes.Clone(task.Witness)
		r, err := d.Run(context.Background(), &task, nil)
		g.must(err)
		g.compare(r.ProofFile)
		peaks = append(peaks, int64(r.Usage.PeakBytes))
	}
	g.t.Logf("%s: predicted %d MiB, %d jobs took %d", g.name, g.limit>>20, jobs, slices.Max(peaks)>>20)
	return peaks
}

// byCommand proves the job with 'prove --memory-limit', for which 0 is no limit, and returns what the process took.
func (g *familyRun) byCommand(v *circuit.Variant, hash merkle.Kind, limit int64) int64 {
	witness := filepath.Join(g.dir, "witness.bin")
	g.must(os.WriteFile(witness, g.task.Witness, 0o600))
	c := exec.Command(g.bin, "prove", "--json", "--family", v.Family, "--witness", witness, "--hash", hash.String(),
		"--threads", strconv.Itoa(g.threads), "-o", filepath.Join(g.dir, "proof"))
	c.Args = append(c.Args, limitFlags(limit)...)
	out, err := c.Output()
	g.must(err)
	file, err := os.ReadFile(filepath.Join(g.dir, "proof"))
	g.must(err)
	g.compare(file)
	var r struct {
		PeakBytes int64 `json:"peak_memory_bytes"`
	}
	g.must(json.Unmarshal(out, &r))
	g.t.Logf("%s: with a limit of %d MiB, the command took %d", g.name, limit>>20, r.PeakBytes>>20)
	return r.PeakBytes
}
