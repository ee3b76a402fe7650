package steps

import (
	"errors"
	"maps"
	"math"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/span"
	"rpp-node/prover/platform/span/threadclock"
	"rpp-node/prover/platform/testenv/paired"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// These tests need no GPU. They run the host's part of whole proofs, with a driver that only notes its calls.

// loggedCall is a call of the driver.
type loggedCall struct {
	name    string // of the method, or of a launch's kernel
	groups  int    // of a launch
	words   int    // of an upload
	overlap bool
}

// callLog is a driver that runs nothing, and downloads ones, because a zero would report a vanishing denominator.
// The host's checks run, but their verdicts are dropped.
type callLog struct {
	launchRecorder
	device *Device
	calls  []loggedCall
	pinned [][]uint32
	dirty  map[driver.Buffer]bool // used since they were last wiped
}

func newCallLog() *callLog {
	l := &callLog{dirty: map[driver.Buffer]bool{}}
	l.device = withDriver(hardware.Info{MemoryBytes: 80 << 30}, l)
	l.device.passed[field.BabyBear], l.device.passed[field.KoalaBear] = true, true
	return l
}

func (l *callLog) note(c loggedCall) error {
	l.calls = append(l.calls, c)
	return nil
}

func (l *callLog) Available() (int64, error) { return math.MaxInt64, nil }
func (l *callLog) Free(driver.Buffer) error  { return nil }
func (l *callLog) Fence() error              { return l.note(loggedCall{name: "Fence"}) }
func (l *callLog) WaitUploads() error        { return l.note(loggedCall{name: "WaitUploads"}) }

func (l *callLog) Pin(words int) ([]uint32, error) {
	l.pinned = append(l.pinned, make([]uint32, words))
	return l.pinned[len(l.pinned)-1], nil
}

func (l *callLog) Upload(dst driver.Buffer, _ int, pinned []uint32, overlap bool) error {
	l.dirty[dst] = true
	return l.note(loggedCall{name: "Upload", words: len(pinned), overlap: overlap})
}

func (l *callLog) Download(pinned []uint32, _ driver.Buffer, _ int) error {
	for i := range pinned {
		pinned[i] = 1
	}
	return nil
}

func (l *callLog) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	for _, a := range args {
		if a.Bytes == 8 && a.Value != 0 {
			l.dirty[driver.Buffer(a.Value)] = l.names[k-1] != "wipe"
		}
	}
	return l.note(loggedCall{name: l.names[k-1], groups: groups * columns})
}

func (l *callLog) Wait() error {
	for i, sequel := range l.device.sequels {
		l.device.sequels[i] = func() {
			earlier := len(l.device.checks)
			sequel()
			for i := earlier; i < len(l.device.checks); i++ {
				check := l.device.checks[i]
				l.device.checks[i] = func() error {
					_ = check()
					return l.note(loggedCall{name: "audit"})
				}
			}
			if errors.Is(l.device.Err, shard.ErrWrong) {
				l.device.Err = nil
			}
		}
	}
	return l.note(loggedCall{name: "Wait"})
}

// lightProof is a proof of a circuit with 100 columns, few constraints and Poseidon2 trees over BabyBear.
type lightProof struct {
	*callLog
	key   *stark.Key
	job   *shard.Job // only for its sizes
	trace matrix.Matrix
}

// newLightProof returns a proof at blow-up 2, or a hiding proof at blow-up 8.
func newLightProof(t *testing.T, logRows int, hides, lookups bool) *lightProof {
	const width = 100
	b := air.NewBuilder(field.BabyBear, "light", width, 0)
	for c := 0; c < width; c += 2 {
		b.AssertEqual(b.Main(c+1), b.Main(c).Square().Mul(b.Next(c)))
	}
	if lookups {
		b.Send("bus", b.Const(1), 1, b.Main(0))
		b.Receive("bus", b.Const(1), 1, b.Main(1))
	}
	params := fri.Params{LogBlowup: 1, MaxLogArity: 3, NumQueries: 100}
	protocol := system.Protocol{Format: system.Format08, Challenger: challenger.KindOf(merkle.Poseidon2)}
	if hides {
		params.LogBlowup, params.NumQueries = 3, 34
		protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	}
	circuit := lookup.Pack(&air.Circuit{Field: field.BabyBear, Tables: []air.Table{b.Table()}}, []lookup.Rules{{LogHeight: logRows, Hiding: hides}})
	s, err := system.NewCustom(circuit, field.BabyBear4, merkle.Poseidon2, params, protocol)
	must(t, err)
	p := &lightProof{callLog: newCallLog(), key: stark.NewKey(s, cpu), trace: matrix.New(1<<logRows, width)}
	t.Cleanup(p.key.Release)
	p.job = shard.NewJob(s, nil, nil, []int{logRows}, nil, shard.DefaultPlan())
	return p
}

// prove logs the calls of one proof, which ends early if stop returns an error.
func (p *lightProof) prove(host device.Device, stop func() error) error {
	p.calls = nil
	statement := &verifier.Statement{LogHeights: p.job.LogHeights, Publics: [][]field.Elem{nil}}
	w := engine.NewWitnessOn(host, p.key.Sys, statement, []matrix.Matrix{p.trace}, &[mask.SeedBytes]byte{7})
	_, err := stark.Prove(p.key, w, stark.Options{Device: host, Plan: shard.DefaultPlan(), Accelerator: p.device, Force: true, Stop: stop})
	return err
}

// randomWords counts the masks and salts of a commitment that the host derives.
func (p *lightProof) randomWords(k system.RoundKind) (words int) {
	j := p.job
	for mat, m := range j.Round(k).Mats {
		n := 1 << j.LogHeights[m.Table]
		words += gpusize.SaltOf(j, k) << j.LDELog(&m)
		switch {
		case k == system.Random:
			words += 2 * n * m.Width
		case k == system.Quotient && mat == len(j.Round(k).Mats)-1:
			words += n * j.Sys.RandomColumns(k)
		default:
			words += n * (m.Width + j.Sys.RandomColumns(k))
		}
	}
	return words
}

func TestFewLaunchesLeaveALargeGPUIdle(t *testing.T) {
	const multiprocessors, limit = 128, 100 // an RTX 4090 has so many
	p := newLightProof(t, 20, false, false)
	must(t, p.prove(cpu, nil))
	wantOnGPU(t, p.device, "a tall trace")
	small := 0
	for _, c := range p.calls {
		if c.groups > 0 && c.groups < multiprocessors {
			small++
		}
	}
	if small > limit {
		t.Errorf("%d launches leave multiprocessors without a group, but the limit is %d", small, limit)
	}
}

func TestEveryTreeIsAuditedWhileTheGPUHasWork(t *testing.T) {
	p := newLightProof(t, 16, false, true)
	must(t, p.prove(cpu, nil))
	trees, audits, queued := 0, 0, 0
	for _, c := range p.calls {
		switch {
		case c.name == "leaves":
			trees++
		case c.name == "audit" && queued > 0:
			audits++
		case c.name == "Wait":
			queued = 0
		}
		queued += c.groups
	}
	if trees < 4 || audits != trees {
		t.Errorf("%d of %d trees are audited beside the kernels", audits, trees)
	}
}

// uploadsBesideHashing returns, for each tree, the words that are uploaded after its launches and before the host waits for them.
// Only uploads count that the GPU can do at once, because no fence has put them behind the hashing.
func uploadsBesideHashing(calls []loggedCall) (trees []int) {
	hashing, fenced, words := false, false, 0
	for _, c := range calls {
		switch {
		case c.name == "leaves":
			hashing = true
		case c.name == "Fence":
			fenced = hashing
		case c.name == "Wait" && hashing:
			trees = append(trees, words)
			hashing, fenced, words = false, false, 0
		case c.groups > 0:
			words = 0
		case c.overlap && hashing && !fenced:
			words += c.words
		}
	}
	return trees
}

func TestNextMasksAreUploadedWhileTheGPUHashes(t *testing.T) {
	for _, lookups := range []bool{false, true} {
		p := newLightProof(t, 13, true, lookups)
		p.device.setStripCells(1 << 16) // The host must then use each pinned block many times.
		var want []int
		for _, k := range commitOrder[1:] {
			if p.job.Round(k) != nil {
				want = append(want, p.randomWords(k))
			}
		}
		for _, state := range []string{"new", "warm"} {
			must(t, p.prove(cpu, nil))
			wantOnGPU(t, p.device, state)
			if got := uploadsBesideHashing(p.calls); len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
				t.Errorf("lookups %t, a %s device: %v words are uploaded beside the trees, want %v first", lookups, state, got, want)
			}
		}
	}
}

func TestStoppedProofLeavesNoMasksBehind(t *testing.T) {
	p, errStopped := newLightProof(t, 12, true, true), errors.New("stopped")
	p.device.setStripCells(1 << 16)
	for steps := range len(commitOrder) + 2 {
		left := steps
		err := p.prove(cpu, func() error {
			if left--; left < 0 {
				return errStopped
			}
			return nil
		})
		if !errors.Is(err, errStopped) || p.device.LiveBytes > 0 {
			t.Fatalf("after %d steps, %d bytes are in use: %v", steps, p.device.LiveBytes, err)
		}
		for _, kept := range p.device.Residents {
			maps.DeleteFunc(p.dirty, func(b driver.Buffer, _ bool) bool { return kept.Buffers[b] > 0 })
		}
		for b, dirty := range p.dirty {
			if dirty {
				t.Errorf("after %d steps, buffer %d is not wiped", steps, b)
			}
		}
		for i, block := range p.pinned {
			if slices.Max(block) != 0 {
				t.Errorf("after %d steps, pinned block %d is not wiped", steps, i)
			}
		}
	}
}

// TestMeasureHidingHost compares the host's CPU time for a warm hiding proof with the time for only deriving its masks and salts.
func TestMeasureHidingHost(t *testing.T) {
	paired.Only(t)
	p := newLightProof(t, 17, true, false)
	for i := range p.trace.Values {
		p.trace.Values[i] = field.Elem(i & 0xffff)
	}
	work := func(run func(*span.Recorder)) paired.Times {
		return paired.Times{"work": span.Record(threadclock.Now, run).Whole().Work()}
	}
	proving := func() paired.Times {
		return work(func(r *span.Recorder) { must(t, p.prove(device.NewRecorded(16, r), nil)) })
	}
	words := p.randomWords(system.Main) + p.randomWords(system.Quotient) + p.randomWords(system.Random)
	source, block := mask.New(field.BabyBear, new([mask.SeedBytes]byte), nil, nil, nil), make([]field.Elem, mask.BlockElements)
	deriving := func() paired.Times {
		return work(func(*span.Recorder) {
			for from := 0; from < words; from += len(block) {
				source.Fill(block, mask.Stream{Purpose: mask.Salts}, from)
			}
		})
	}
	proving()
	paired.Run(t, proving, deriving)
	wantOnGPU(t, p.device, "a hiding proof")
}
