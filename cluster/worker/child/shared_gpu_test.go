package child

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit"
)

// gpuArgument gives the test's device process a plantedGPU.
const gpuArgument = "with-a-gpu"

// plantedGPU leaves every step to the CPU. It reports a failure if the plant file says "busy", and one task otherwise.
type plantedGPU struct{ usercircuit.Accelerator }

var errLeft = errors.New("left to the CPU")

func planted(how string) bool {
	b, _ := os.ReadFile(os.Getenv(plantVariable))
	return string(b) == how
}

func newPlantedGPU() plantedGPU {
	if planted("no start") {
		os.Exit(1)
	}
	return plantedGPU{usercircuit.Refusal(errLeft)}
}

func (plantedGPU) Kind() string { return "cuda:0" }
func (plantedGPU) Wipe()        {}
func (plantedGPU) Trim()        { note(trimmedSuffix) }

func (plantedGPU) Solve(_ challenger.Puzzle, _ *system.System, _ int, _, to uint32) (uint32, error) {
	return to, nil
}

func (plantedGPU) Tally() (int, string) {
	if planted("busy") {
		return 0, "out of memory"
	}
	return 1, ""
}

// testedGPU is a GPU whose pauses end when the test says so.
type testedGPU struct {
	*SharedGPU
	pauses chan time.Duration // that have begun
	over   chan time.Time
}

func newTestedGPU() *testedGPU {
	c := &testedGPU{NewSharedGPU("GPU-x", 1<<20), make(chan time.Duration, 8), make(chan time.Time)}
	c.after = func(d time.Duration) <-chan time.Time {
		c.pauses <- d
		return c.over
	}
	return c
}

func (c *testedGPU) slot(t *testing.T) *rig {
	return open(t, func(o *Options) {
		o.Kind, o.SharedGPU, o.CPUCommand, o.Command = "cuda:0", c.SharedGPU, o.Command, slices.Concat(o.Command, []string{gpuArgument})
	})
}

func (r *rig) provesOnGPU(t *testing.T) bool {
	t.Helper()
	return r.proves(t, small(t)).Usage.GPU.Tasks > 0
}

func TestFailingGPUIsSetAsideUntilItPassesATest(t *testing.T) {
	testenv.Long(t)
	const sample = "pruning/block-16"
	c := newTestedGPU()
	first, second := c.slot(t), c.slot(t)
	if !second.provesOnGPU(t) || first.Info().IsExtraSlot || !second.Info().IsExtraSlot || second.Info().UUID != "GPU-x" {
		t.Fatalf("the slots are %+v and %+v, or the GPU is not used", first.Info(), second.Info())
	}
	first.plant(t, "busy")
	if _, err := first.Calibrate(t.Context(), sample); err == nil {
		t.Fatal("a GPU that fails has a rate")
	}
	reason, changed := second.SetAside()
	if reason != "out of memory" || first.provesOnGPU(t) || second.provesOnGPU(t) {
		t.Fatalf("set aside for %q, or the GPU is still used", reason)
	}
	pid, pause := first.pid.Load(), <-c.pauses
	c.over <- time.Time{}
	if next := <-c.pauses; next != 2*pause || first.provesOnGPU(t) || first.pid.Load() != pid {
		t.Fatalf("after a failed test: a pause of %v after %v, or the CPU's process has not stayed", next, pause)
	}
	first.plant(t, "")
	c.over <- time.Time{}
	if <-changed; !first.provesOnGPU(t) || !second.provesOnGPU(t) {
		t.Fatal("the GPU has not returned to service")
	}
	second.plant(t, "busy")
	if second.provesOnGPU(t) || first.provesOnGPU(t) || <-c.pauses != 4*pause {
		t.Error("a failure in a job does not set the GPU aside for a longer pause")
	}
}

func TestGPUWhoseProcessesDieIsSetAside(t *testing.T) {
	for how, crashes := range map[string]int{"no start": 0, "panic": gpuCrashesMax} {
		r := newTestedGPU().slot(t)
		r.plant(t, how)
		task := small(t).task
		task.Alone = true // so it needs a new process
		for range crashes {
			if reason, _ := r.SetAside(); reason != "" {
				t.Errorf("%s: set aside early: %s", how, reason)
			}
			if _, err := r.Run(t.Context(), &task, nil); err == nil {
				t.Fatal("no crash")
			}
		}
		if crashes > 0 {
			r.plant(t, "")
		}
		result, err := r.Run(t.Context(), &task, nil)
		if reason, _ := r.SetAside(); err != nil || result.Usage.GPU.Tasks > 0 || !strings.Contains(reason, map[string]string{"no start": "did not become ready", "panic": "planted"}[how]) {
			t.Errorf("%s: %v; set aside for %q", how, err, reason)
		}
	}
}

func TestCrashesOfATenantsCircuitDoNotSetTheGPUAside(t *testing.T) {
	r := newTestedGPU().slot(t)
	r.plant(t, "panic")
	task, _ := circuitTask(t)
	for range gpuCrashesMax {
		var failed *device.Error
		if _, err := r.Run(t.Context(), task, nil); !errors.As(err, &failed) || failed.Outcome != device.Crashed {
			t.Fatalf("no crash: %v", err)
		}
	}
	if reason, _ := r.SetAside(); reason != "" {
		t.Errorf("set aside: %s", reason)
	}
}

func TestHangingGPUIsSetAside(t *testing.T) {
	r := newTestedGPU().slot(t)
	r.plant(t, "hang")
	tenants, _ := circuitTask(t)
	builtIn := small(t).task
	for _, task := range []*worker.Task{tenants, &builtIn} {
		task.TimeLimit = 50 * time.Millisecond
		var failed *device.Error
		if _, err := r.Run(t.Context(), task, nil); !errors.As(err, &failed) || failed.Outcome != device.TimeLimit {
			t.Fatalf("%s: the time limit was not reached: %v", task.Spec.Family, err)
		}
		if reason, _ := r.SetAside(); (reason != "") != (task == &builtIn) {
			t.Errorf("%s: set aside for %q", task.Spec.Family, reason)
		}
	}
}

func TestHangingGPUIsSetAsideIfNobodyHasJoinedItsProof(t *testing.T) {
	r := newTestedGPU().slot(t)
	r.plant(t, "hang")
	task := small(t).task
	task.Role, task.TimeLimit = device.Coordinates|device.AcceptsHelpers, 50*time.Millisecond
	_, err := r.Run(t.Context(), &task, nil)
	if reason, _ := r.SetAside(); reason == "" {
		t.Errorf("the GPU is still in service after: %v", err)
	}
}

func TestExclusiveTaskOfUnknownSizeEndsTheProcessesOfOtherSlots(t *testing.T) {
	c := newTestedGPU()
	first, second := c.slot(t), c.slot(t)
	if first.proves(t, small(t)); second.pid.Load() == 0 {
		t.Fatal("an ordinary task has ended the process of another slot")
	}
	large := *small(t)
	large.task.Exclusive = true
	if first.proves(t, &large); second.pid.Load() != 0 {
		t.Error("the other slot still holds its memory")
	}
	if !second.provesOnGPU(t) {
		t.Error("the other slot has not returned to the GPU")
	}
}
