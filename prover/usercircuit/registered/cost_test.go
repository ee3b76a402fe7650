package registered

import (
	"runtime/debug"
	"runtime/metrics"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// watchedCPU notes the memory after each extension, when the scratch buffers are still mapped.
type watchedCPU struct {
	*device.CPU
	mapped int64
}

func (w *watchedCPU) Extend(f *field.Field, list []device.Extension) {
	w.CPU.Extend(f, list)
	now, _ := memory.Mapped()
	w.mapped = max(w.mapped, now)
}

func TestMemoryStaysWithinPrediction(t *testing.T) {
	testenv.Long(t)
	const logRows, width = 14, 24
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	defer memory.Trim()
	defer memory.Keep(0)
	for name, change := range map[string]func(*scene){
		"as many chunks as the blow-up": func(*scene) {},
		"more chunks than the blow-up":  func(sc *scene) { sc.tables[0].LogChunks = 3 },
		"a blow-up of 2":                func(sc *scene) { sc.fri.LogBlowup = 1 },
		"hiding":                        func(sc *scene) { sc.hide(); sc.fri.LogBlowup = 1 },
	} {
		t.Run(name, func(t *testing.T) {
			sc := newScene(logRows)
			sc.hash, sc.tables[0].Width = merkle.Keccak, width
			sc.protocol = system.DefaultProtocol(sc.hash, sc.fri)
			sc.protocol.Format = system.Format08
			change(sc)
			wide := matrix.New(1<<logRows, width)
			for r := range wide.Height() {
				copy(wide.Row(r), sc.traces[0].Row(r))
			}
			sc.traces[0] = wide
			task := sc.blobs().accept(t)
			st, cpu := task.job.Statement, &watchedCPU{CPU: device.NewCPU(1)}

			memory.Keep(0)
			memory.Trim()
			others, _ := memory.Mapped()
			traces := must(must(readWitness(task.sys, task.witness)).traces.Read(task.sys, st.LogHeights, cpu.For))
			job := engine.Job{Key: task.key.key, Policy: engine.Local, Plan: new(engine.ProvingPlan), Traces: engine.NewOwnedTraces(traces), Statement: st, Seed: &sc.seed}
			must(job.Prove(engine.Options{Device: cpu, Plan: options().Plan}))
			if got, buffers := cpu.mapped-others, (engine.Dimensions{Sys: task.sys, Statement: st, Workers: 1}).Footprint(engine.Mode{}).Buffers; got > buffers || got < buffers/2 {
				t.Errorf("%d bytes were mapped, but %d were predicted", got, buffers)
			}

			// A device's limit is far above the prediction, and a larger job has left a buffer behind.
			predicted, before := task.key.PeakBytes(task.witness, 1), debug.SetMemoryLimit(-1)
			memory.Keep(1 << 40)
			memory.Put(memory.Get(int(predicted / field.WordBytes)))
			o := options()
			o.Device, o.KeepMemory, o.MemoryLimit = cpu.CPU, true, 1<<40
			o.Begin = func(stage stark.Stage) {
				if mapped, _ := memory.Mapped(); debug.SetMemoryLimit(-1) > predicted-mapped {
					t.Errorf("%s: %d bytes are mapped and the heap may take %d, but %d were predicted", stage, mapped, debug.SetMemoryLimit(-1), predicted)
				}
			}
			must(task.key.Make(task.spec, Witness{Bytes: task.witness}, o))
			if after := debug.SetMemoryLimit(-1); after != before {
				t.Errorf("the limit of the heap is %d after the job, want %d", after, before)
			}
		})
	}
}

// The leader plans one amount of memory, which must do for a device with any number of threads.
func TestPlannedMemoryCoversFewerThreads(t *testing.T) {
	for _, width := range []int{2, 100, 400, 2000} {
		sc := newScene(6)
		sc.tables[0].Width = width
		s, in := sc.system(), &outline{statement: &verifier.Statement{LogHeights: []int{20}}}
		planned, plannedLeast := plannedBytes(s, in, overheadOf(s, in))
		for workers := 1; workers <= engine.PlannedWorkers; workers++ {
			if normal, least := peakBytes(s, in, workers, engine.DefaultClusterKey(s)); normal > planned || least > plannedLeast {
				t.Errorf("%d columns, %d threads: need %d or %d bytes, but %d and %d are planned", width, workers, normal, least, planned, plannedLeast)
			}
		}
	}
}

func TestTinyProofsRarelyForceACollection(t *testing.T) {
	forced := func() uint64 {
		sample := []metrics.Sample{{Name: "/gc/cycles/forced:gc-cycles"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	task := newScene(3).blobs().accept(t)
	for _, workers := range []int{1, engine.PlannedWorkers} {
		o := options()
		o.Device = device.NewCPU(workers)
		o.MemoryLimit = 1 << 40
		const proofCount = 40
		before := forced()
		for range proofCount {
			must(task.key.Make(task.spec, Witness{Bytes: task.witness}, o))
		}
		if count := forced() - before; count > proofCount/2 {
			t.Errorf("%d proofs on %d threads have forced %d collections", proofCount, workers, count)
		}
	}
}
