package steps

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

// loss is what happens to one transfer or launch.
type loss string

const (
	dropped loss = "dropped"
	// A damaged upload has a zero as its last word. A damaged download or launch lacks its last word or item.
	damaged loss = "damaged"
	// fatal damage is followed by a failure of the driver in the next step, so that the CPU finishes the proof.
	fatal loss = "fatal"
)

// lossy is a driver that silently loses one operation, or a part of it.
type lossy struct {
	driver.Driver
	loss          loss
	target, count int // operations are numbered from 1
	lastDownload  int // later operations only wipe the GPU
	waits         int // since the loss
}

func (l *lossy) hit() bool {
	l.count++
	return l.count == l.target
}

func (l *lossy) Upload(dst driver.Buffer, at int, pinned []uint32, overlap bool) error {
	if l.hit() {
		if l.loss == dropped {
			return nil
		}
		pinned[len(pinned)-1] = 0
	}
	return l.Driver.Upload(dst, at, pinned, overlap)
}

func (l *lossy) Fence() error {
	if l.hit() { // A fence has no parts, so it is always lost whole.
		return nil
	}
	return l.Driver.Fence()
}

func (l *lossy) WaitUploads() error {
	if l.hit() { // Nor has a wait any parts.
		return nil
	}
	return l.Driver.WaitUploads()
}

func (l *lossy) Download(pinned []uint32, src driver.Buffer, at int) error {
	if l.hit() {
		if l.loss == dropped {
			return nil
		}
		pinned = pinned[:len(pinned)-1]
	}
	l.lastDownload = l.count
	return l.Driver.Download(pinned, src, at)
}

func (l *lossy) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	if l.hit() {
		if l.loss == dropped {
			return nil
		}
		args[0].Value--
	}
	return l.Driver.Launch(k, groups, columns, args)
}

func (l *lossy) Wait() error {
	if l.loss == fatal && l.count >= l.target {
		if l.waits++; l.waits == 2 {
			return errors.New("fallen off the bus")
		}
	}
	return l.Driver.Wait()
}

// lossyProver returns a function that makes a small hiding proof in which the verifier notices little: it has
// one query and a long final polynomial, and only its first two columns are constrained.
func lossyProver(t *testing.T, batch bool, width int) func(shard.Accelerator) ([]byte, error) {
	sc := newScene(field.KoalaBear4, 5, width, batch)
	sc.protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	sc.fri.LogBlowup, sc.fri.NumQueries, sc.fri.LogFinalPolyLen, sc.fri.MaxLogArity = 1, 1, 4, 1
	if !batch { // a trace of zeros satisfies this circuit too
		sc.protocol.Kind, sc.table = system.Uni, air.NewBuilder(sc.x.Base, "equal", width, 0)
		sc.table.NewPeriodic()
		sc.table.AssertEqual(sc.table.Main(0), sc.table.Main(1))
	}
	o := sc.order(t)
	return func(a shard.Accelerator) ([]byte, error) {
		traces, err := o.Traces.Read(o.Key.Sys, o.Statement.LogHeights, cpu.For)
		must(t, err)
		return o.proveTraces(traces, engine.Options{Device: cpu, Plan: shard.Plan{LogCrown: 5}, Accelerator: a})
	}
}

// lossesFrom is the environment variable that gives a child process of lossesGate its first trial.
const lossesFrom = "RPP_TEST_LOSSES_FROM"

// lossesGate loses each transfer, fence, wait for uploads and launch of three hiding proofs in turn. Every trial must give the CPU's bytes or
// no proof. Child processes run the trials, because a kernel that has lost its constants can crash the stand-in.
func lossesGate(t *testing.T) {
	if first, err := strconv.Atoi(os.Getenv(lossesFrom)); err == nil {
		runLosses(t, first)
		return
	}
	outcomes, trial := map[string]int{}, regexp.MustCompile(`(?m)^trial (\d+)\n(same|refused)?`)
	for next := 0; ; {
		c := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run="+t.Name())
		c.Env = append(os.Environ(), fmt.Sprint(lossesFrom, "=", next))
		out, err := c.CombinedOutput()
		crashed := false
		for _, m := range trial.FindAllSubmatch(out, -1) {
			number, _ := strconv.Atoi(string(m[1]))
			next, crashed = number+1, len(m[2]) == 0
			outcomes[string(m[2])]++
		}
		if err == nil {
			break
		}
		if !crashed || !bytes.Contains(out, []byte("signal arrived during cgo execution")) {
			t.Fatalf("%v\n%s", err, trial.ReplaceAll(out, nil))
		}
	}
	fmt.Printf("gpu-losses same=%d refused=%d crashed=%d\n", outcomes["same"], outcomes["refused"], outcomes[""])
	if outcomes["same"] == 0 || outcomes["refused"] <= outcomes[""] {
		t.Error("the trials have tested too little")
	}
}

// runLosses runs the trials from the given number on. At a smaller scale, it runs a sample of them.
func runLosses(t *testing.T, first int) {
	d, number := open(t), 0
	sound := d.Driver
	defer d.smallStrips()()
	for _, c := range []struct {
		batch bool
		width int
	}{{false, 3}, {true, 3}, {false, gpusize.Strip + 3}} { // the last trace has two strips
		prove, counted := lossyProver(t, c.batch, c.width), &lossy{Driver: sound}
		want, err := prove(nil)
		must(t, err)
		d.Trim()
		d.Usage()
		d.Driver = counted
		if got, err := prove(d); !bytes.Equal(got, want) {
			t.Fatalf("without a loss, the proof differs from that of the CPU: %v", err)
		}
		wantOnGPU(t, d, "no loss")
		for _, kind := range []loss{dropped, damaged, fatal} {
			for target := 1; target <= counted.count; target++ {
				if number++; number < first || number%testenv.Scale(t) != 0 || kind != dropped && target > counted.lastDownload {
					continue
				}
				fmt.Println("trial", number)
				d.DropResidents() // so that every trial has the operations that were counted
				d.Driver = &lossy{Driver: sound, loss: kind, target: target}
				switch got, err := prove(d); {
				case bytes.Equal(got, want):
					fmt.Println("same")
				case got == nil && errors.Is(err, shard.ErrWrong):
					fmt.Println("refused")
				default:
					t.Fatalf("%+v, operation %d of %d %s: %d other bytes, %v", c, target, counted.count, kind, len(got), err)
				}
				d.Driver = sound
				must(t, sound.Wait()) // a stand-in that has failed for good would leave all further trials to the CPU
			}
		}
	}
}
