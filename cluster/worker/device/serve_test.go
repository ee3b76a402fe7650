package device

import (
	"bytes"
	"io"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/soundness"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// job is a small job for which a device and this process make the same file.
type job struct {
	keys    *family.Keys
	blob    []byte
	spec    *spec.Spec
	witness []byte
	file    []byte
}

var smallJob = sync.OnceValues(func() (*job, error) {
	v, err := pruning.VariantByName("block-16")
	if err != nil {
		return nil, err
	}
	w, err := v.Sample(5, 1)
	if err != nil {
		return nil, err
	}
	in, err := family.Prepare(pruning.Family, w.AppendBinary(nil))
	if err != nil {
		return nil, err
	}
	p, err := soundness.ProfileByName("fast")
	if err != nil {
		return nil, err
	}
	cpu := device.NewCPU(1)
	j := &job{keys: &family.Keys{}}
	if j.keys.VK, err = derive.Verifying(in.Variant, p, merkle.Poseidon2, cpu); err != nil {
		return nil, err
	}
	if j.keys.PK, err = derive.Proving(j.keys.VK, in.Variant.Circuit(), 3, cpu); err != nil {
		return nil, err
	}
	j.blob = derive.Encode(j.keys.VK, j.keys.PK)
	if j.spec, j.witness, err = in.Spec(j.keys.VK, 3); err != nil {
		return nil, err
	}
	result, err := family.Make(j.keys, j.spec, j.witness, engine.Options{Device: cpu, Plan: shard.DefaultPlan()})
	if err != nil {
		return nil, err
	}
	j.file = result.File.Encode()
	return j, nil
})

func small(t *testing.T) *job {
	t.Helper()
	j, err := smallJob()
	if err != nil {
		t.Fatal(err)
	}
	return j
}

func (j *job) load(chainID uint64) *Load {
	return &Load{
		KeyID:  KeyID{ChainID: chainID, Fingerprint: j.spec.Fingerprint},
		Family: j.spec.Family, Variant: j.spec.Variant, Blob: j.blob,
	}
}

func (j *job) task(id uint64) *Task {
	return &Task{ID: id, Spec: j.spec.Encode(), Witness: bytes.Clone(j.witness)}
}

// peer is the worker's end of a device that serves in this process.
type peer struct {
	in   *io.PipeWriter
	out  *io.PipeReader
	done chan error
}

func serve(t *testing.T, o Options) *peer {
	t.Helper()
	inR, inW := io.Pipe()
	outR, outW := io.Pipe()
	p := &peer{in: inW, out: outR, done: make(chan error, 1)}
	o.Threads = 1
	if o.Now == nil {
		o.Now = time.Now
	}
	go func() {
		err := Serve(inR, outW, o)
		inR.CloseWithError(io.ErrClosedPipe)
		outW.Close()
		p.done <- err
	}()
	t.Cleanup(func() {
		inW.Close()
		outR.Close()
		<-p.done
	})
	if err := ReadMagic(outR); err != nil {
		t.Fatal(err)
	}
	if r, ok := p.read(t).(*Ready); !ok || r.Threads != 1 || r.Kernels == "" {
		t.Fatalf("%+v, want ready with one thread", r)
	}
	if err := WriteMagic(inW); err != nil {
		t.Fatal(err)
	}
	return p
}

func (p *peer) read(t *testing.T) Message {
	t.Helper()
	m, err := Read(p.out)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// isNotice reports whether a message is progress or an eviction. Whether a device sends these depends on its speed.
func isNotice(m Message) bool {
	return slices.Contains([]Kind{KindStage, KindAdvance, KindSteps, KindKeyProgress, KindEvicted}, m.kind())
}

// answer returns the next message that is not a notice.
func (p *peer) answer(t *testing.T) Message {
	t.Helper()
	for {
		if m := p.read(t); !isNotice(m) {
			return m
		}
	}
}

// ask sends a message and returns the answer.
func (p *peer) ask(t *testing.T, m Message) Message {
	t.Helper()
	if err := Write(p.in, m); err != nil {
		t.Fatal(err)
	}
	return p.answer(t)
}

func TestServe(t *testing.T) {
	j := small(t)
	var seen []byte
	p := serve(t, Options{OnTaskStart: func(w []byte) { seen = w }})
	if f, ok := p.ask(t, j.task(1)).(*Failed); !ok || f.Outcome != Unavailable || f.Code != string(fault.CodeKeyMissing) {
		t.Errorf("%+v, want that the key is missing", f)
	}
	if h, ok := p.ask(t, j.load(3)).(*Held); !ok || len(h.Keys) != 1 || h.Keys[0].ChainID != 3 {
		t.Errorf("%+v, want one key held", h)
	}
	for id := range uint64(2) {
		m, ok := p.ask(t, j.task(id)).(*Proved)
		if !ok || m.ID != id || !bytes.Equal(m.File, j.file) {
			t.Fatalf("task %d: not the file that one process makes", id)
		}
	}
	// The witness was overwritten before the answer was sent.
	if len(seen) != len(j.witness) || bytes.Equal(seen, j.witness) || len(bytes.Trim(seen, "\x00")) > 0 {
		t.Error("the witness is still there")
	}
}

func TestServeFailures(t *testing.T) {
	j := small(t)
	p := serve(t, Options{MemoryLimit: 1 << 20})
	p.ask(t, j.load(3))
	wrong := j.task(1)
	wrong.Witness[9] ^= 1
	garbled := j.task(3)
	garbled.Spec = garbled.Spec[1:]
	other := *j.spec
	other.Hash = "keccak"
	for name, c := range map[string]struct {
		task *Task
		want Outcome
	}{
		"does not fit":    {j.task(2), Declined},
		"another witness": {wrong, Unavailable},
		"no spec":         {garbled, Declined},
		"another hash":    {&Task{Spec: other.Encode(), Witness: bytes.Clone(j.witness)}, Declined},
	} {
		if f, ok := p.ask(t, c.task).(*Failed); !ok || f.Outcome != c.want || f.ID != c.task.ID || f.Reason == "" {
			t.Errorf("%s: %+v, want %s", name, f, c.want)
		}
	}
	damaged := j.load(3)
	damaged.Blob = damaged.Blob[:len(damaged.Blob)-1]
	foreign := j.load(3)
	foreign.Fingerprint[0] ^= 1
	unknown := j.load(3)
	unknown.Family = "identity"
	for name, l := range map[string]*Load{"damaged": damaged, "another's": foreign, "no family": unknown} {
		if f, ok := p.ask(t, l).(*Failed); !ok || f.Outcome != Unavailable || f.ID != 0 {
			t.Errorf("%s key: %+v, want unavailable", name, f)
		}
	}
}

// A device keeps the most recently used keys that fit. A spare key evicts
// no other key, and is the first to be evicted.
func TestServeKeepsKeys(t *testing.T) {
	j := small(t)
	size := keyProgramBytes + keyExpansionFactor*int64(len(j.blob))
	costs := family.Predictor{}
	cost, err := costs.Cost(j.spec, 1)
	if err != nil {
		t.Fatal(err)
	}
	for name, o := range map[string]Options{
		"by the bound for keys": {KeyCacheBytes: 2 * size},
		"beside a proof":        {MemoryLimit: cost.PeakBytes + 2*size},
	} {
		p := serve(t, o)
		held := func(l *Load) (chains []uint64) {
			t.Helper()
			h, ok := p.ask(t, l).(*Held)
			if !ok {
				t.Fatalf("%s: key of chain %d not loaded", name, l.ChainID)
			}
			for _, k := range h.Keys {
				chains = append(chains, k.ChainID)
			}
			return chains
		}
		spare := func(chain uint64) *Load {
			l := j.load(chain)
			l.IsPreload = true
			return l
		}
		held(j.load(3))
		held(j.load(1))
		held(spare(2))
		if _, ok := p.ask(t, j.task(1)).(*Proved); !ok {
			t.Errorf("%s: not proved on chain 3", name)
		}
		for _, c := range []struct {
			load *Load
			want []uint64
		}{
			{spare(5), []uint64{2, 1, 3}},
			{j.load(4), []uint64{1, 3, 4}},
			{j.load(1), []uint64{3, 4, 1}},
			{j.load(6), []uint64{4, 1, 6}},
		} {
			if got := held(c.load); !slices.Equal(got, c.want) {
				t.Errorf("%s: after that of chain %d those of %v are kept, want %v", name, c.load.ChainID, got, c.want)
			}
		}
	}
}

// meanGrindTimeBy measures in a process whose CPU time advances by searchCPUTime at each reading.
func meanGrindTimeBy(t *testing.T, searchCPUTime time.Duration, elapsed func(cpu time.Duration) time.Duration) time.Duration {
	j, err := smallJob()
	if err != nil {
		t.Fatal(err)
	}
	var cpu time.Duration
	s := &server{cpu: device.NewCPU(1)}
	s.o.Now = func() time.Time { return time.Time{}.Add(elapsed(cpu)) }
	mean, err := s.meanGrindTime(j.keys.PK.Sys, 20, func() time.Duration {
		cpu += searchCPUTime
		return cpu
	})
	if err != nil {
		t.Fatal(err)
	}
	return mean
}

// Each round has one search, which takes a second, but the first round also has a stall.
func TestMeanGrindTimeIgnoresOneStall(t *testing.T) {
	calls := 0
	got := meanGrindTimeBy(t, grindRoundCPUTime, func(time.Duration) time.Duration {
		calls++
		stall := time.Duration(min(calls-1, 1)) * time.Hour
		return stall + time.Duration(calls)*time.Second
	})
	if want := time.Second << 20 / grindTriesPerWorker; got != want {
		t.Errorf("the mean time is %v, want %v", got, want)
	}
}

func TestMeanGrindTimeIncludesThePausesOfACPUQuota(t *testing.T) {
	const burst, pause, searches = 25 * time.Millisecond, time.Second, 16
	got := meanGrindTimeBy(t, grindRoundCPUTime/searches, func(cpu time.Duration) time.Duration { return cpu / burst * pause })
	if want := pause << 20 / (searches * grindTriesPerWorker); got != want { // Each round has one pause.
		t.Errorf("the mean time is %v, want %v", got, want)
	}
}

func TestServeCalibrates(t *testing.T) {
	testenv.FullOnly(t, "derives a key and proves twice")
	p := serve(t, Options{})
	m, ok := p.ask(t, &Calibrate{Family: pruning.Family}).(*Measured)
	if !ok || m.Usage.Cells == 0 || m.Usage.Wall <= 0 {
		t.Fatalf("%+v, want a measurement", m)
	}
	// The rate for users' circuits comes from the same proof, whose work is more than the cells of its trace.
	if own, ok := p.ask(t, &Calibrate{Family: spec.Registered}).(*Measured); !ok || own.Usage.Wall != m.Usage.Wall || own.Usage.Cells <= m.Usage.Cells {
		t.Errorf("%+v, want the time of %+v with more cells", own, m)
	}
	if f, ok := p.ask(t, &Calibrate{Family: "identity"}).(*Failed); !ok || f.Outcome != Unavailable {
		t.Errorf("%+v, want that there is no such family", f)
	}
}

func TestServeEnds(t *testing.T) {
	p := serve(t, Options{})
	p.in.Close()
	if err := <-p.done; err != nil {
		t.Errorf("the end of the input: %v", err)
	}
	p.done <- nil

	p = serve(t, Options{})
	if err := Write(p.in, &Ready{}); err != nil {
		t.Fatal(err)
	}
	if err := <-p.done; err == nil {
		t.Error("a message that is not for a device is taken")
	}
	p.done <- nil
}

// What a task took is measured, where the system tells.
func TestUsage(t *testing.T) {
	j := small(t)
	p := serve(t, Options{})
	p.ask(t, j.load(3))
	m, ok := p.ask(t, j.task(1)).(*Proved)
	if !ok {
		t.Fatal("not proved")
	}
	if u := m.Usage; u.CPU <= 0 || u.Wall <= 0 || testenv.Linux && u.PeakBytes < 1<<20 || u.Cells == 0 || len(u.Stages) < 5 {
		t.Errorf("usage %+v", u)
	}
}
