package crew

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"net"
	"os"
	"path"
	"slices"
	"sync"
	"testing"

	"rpp-node/prover/codec"
	"rpp-node/prover/device"
	"rpp-node/prover/internal/vectors"
	"rpp-node/prover/interop"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
)

var update = flag.Bool("update", false, "write the golden files")

// vector is a proof of upstream's.
type vector struct {
	key   *stark.Key
	in    *interop.Instance
	proof []byte
}

func load(t testing.TB, circuit, instance string) *vector {
	t.Helper()
	read := func(name string) ([]byte, error) { return vectors.Bytes(t, path.Join("batch2", name)), nil }
	s, err := interop.DecodeCircuit(vectors.Bytes(t, "batch2/"+circuit+".circuit.json"), read)
	if err != nil {
		t.Fatal(err)
	}
	in, err := interop.DecodeInstance(vectors.Bytes(t, "batch2/instances/"+instance+".instance.json"), s)
	if err != nil {
		t.Fatal(err)
	}
	return &vector{stark.NewKey(s, device.NewCPU(1)), in, vectors.Bytes(t, "batch2/"+circuit+".bin")}
}

func (v *vector) participant(plan shard.Plan) (*shard.Job, *shard.Participant) {
	j := shard.NewJob(v.key.Sys, v.key.Prep, v.key.Programs, v.in.LogHeights, v.in.Publics, plan)
	return j, shard.NewParticipant(j, v.in.Traces, device.NewCPU(1), shard.Part{})
}

// tap is a direction of a stream. It keeps its frames, and may spoil one.
type tap struct {
	frames [][]byte
	spoil  int // which, from 1
	bit    int // is flipped; a negative one cuts the stream there
}

type tapped struct {
	net.Conn
	*tap
}

func (s tapped) Write(b []byte) (int, error) {
	if s.frames = append(s.frames, b); len(s.frames) == s.spoil {
		if s.bit < 0 {
			defer s.Close()
			return s.Conn.Write(b[:-s.bit%len(b)])
		}
		spoilt := bytes.Clone(b)
		spoilt[s.bit/8%len(b)] ^= 1 << (s.bit % 8)
		return s.Conn.Write(spoilt)
	}
	return s.Conn.Write(b)
}

// helper is one under test.
type helper struct {
	down, up tap
	link     Link // the conductor's end
}

// requests are those that it has got, each with its bytes.
func (h *helper) requests(t testing.TB, j *shard.Job) iter.Seq2[*request, []byte] {
	return func(yield func(*request, []byte) bool) {
		for frames := h.down.frames[1:]; len(frames) > 0; {
			r, b := &request{job: j}, frames[0][headerBytes:len(frames[0])-digestBytes]
			if err := decode(b, r.visit); err != nil {
				t.Fatal(err)
			}
			if frames = frames[1+len(r.missing):]; !yield(r, b) {
				return
			}
		}
	}
}

// prove wants upstream's bytes of a proof with helpers, and returns what the conductor has run.
func (v *vector) prove(t testing.TB, plan shard.Plan, helpers ...*helper) (ran map[shard.Kind]int) {
	t.Helper()
	var links []*Link
	var all sync.WaitGroup
	for _, h := range helpers {
		here, there := net.Pipe()
		h.link.Stream = tapped{here, &h.down}
		links = append(links, &h.link)
		all.Go(func() {
			l := &Link{Stream: tapped{there, &h.up}}
			in, err := Accept(l, 16, nil)
			if err == nil {
				j, p := v.participant(in.Plan)
				defer p.Release()
				err = (&Seat{Job: j, Part: p}).Serve(l, nil)
			}
			if err != nil && h.down.spoil+h.up.spoil == 0 {
				t.Errorf("%+v: %v", plan, err)
			}
		})
	}
	c := Invite(links, &Invitation{Fingerprint: [32]byte{1}, ChainID: 7, Plan: plan, Witness: []byte("witness")}, nil)
	j, own := v.participant(plan)
	defer own.Release()
	c.Conduct(&Seat{Job: j, Part: own})
	p, err := stark.Prove(v.key, &stark.Witness{Traces: v.in.Traces, Publics: v.in.Publics}, stark.Options{
		Device: device.NewCPU(1), Plan: plan, Own: own, Runner: func(*shard.Job, *shard.Participant) shard.Runner { return c },
	})
	c.Dismiss()
	all.Wait()
	if err != nil || !bytes.Equal(codec.Format{Ext: v.key.Sys.Ext, Hash: v.key.Sys.Hash}.Encode(nil, p), v.proof) {
		t.Fatalf("%+v, %d helpers: not upstream's proof: %v", plan, len(helpers), err)
	}
	return own.Ran()
}

func both(t testing.TB) []*vector {
	return []*vector{load(t, "mixed_p2_d5_odd", "mixed2"), load(t, "range_kk_d5_small", "range")}
}

// Any number of helpers gives upstream's proof, and they do their share.
func TestHelpersShare(t *testing.T) {
	for _, v := range both(t) {
		for log := range 4 {
			for count := 1; count <= 4; count++ {
				var helpers []*helper
				for range count - 1 {
					helpers = append(helpers, &helper{})
				}
				ran := v.prove(t, shard.Plan{LogShards: log, LogCrown: count - 1, LogGather: count}, helpers...)
				if want := (1<<log + count - 1) / count; ran[shard.Open] != want {
					t.Errorf("2^%d shards, %d participants: the conductor has opened %d, want %d", log, count, ran[shard.Open], want)
				}
			}
		}
	}
}

// Every frame in turn is cut short or has a bit flipped: that helper is dropped, and no other.
func TestHelperLost(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	plan := shard.Plan{LogShards: 2}
	for _, v := range both(t) {
		sound := &helper{}
		v.prove(t, plan, sound, &helper{})
		for frame := 1; frame <= len(sound.up.frames); frame++ {
			flip, cut := tap{spoil: frame, bit: rng.IntN(1 << 20)}, tap{spoil: frame, bit: -1 - rng.IntN(1<<20)}
			ways := []*helper{{down: flip}, {up: flip}, {down: cut}, {up: cut}}
			if testing.Short() {
				ways = ways[frame%4:][:1]
			}
			for _, h := range ways {
				other := &helper{}
				if v.prove(t, plan, h, other); h.link.Err == nil || other.link.Err != nil {
					t.Fatalf("frame %d: the links end with %v and %v", frame, h.link.Err, other.link.Err)
				}
			}
		}
	}
}

func TestGolden(t *testing.T) {
	h := &helper{}
	load(t, "range_kk_d5_small", "range").prove(t, shard.Plan{LogShards: 1}, h)
	for name, tap := range map[string]tap{"conductor": h.down, "helper": h.up} {
		name, got := fmt.Sprintf("testdata/%s_v3.bin", name), bytes.Join(tap.frames, nil)
		if *update {
			if err := os.WriteFile(name, got, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if want, err := os.ReadFile(name); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s differs: %v", name, err)
		}
	}
}

// A helper gets the quotient's values of the others' shards only, and refuses to go on without one.
func TestQuotientTravelsOnce(t *testing.T) {
	v, h, plan := load(t, "mixed_p2_d5_odd", "mixed2"), &helper{}, shard.Plan{LogShards: 2}
	v.prove(t, plan, h)
	j, _ := v.participant(plan)
	var missing []int
	for r := range h.requests(t, j) {
		missing = append(missing, r.missing...)
	}
	if !slices.Equal(missing, []int{0, 2}) {
		t.Errorf("the values of shards %v were sent, want the conductor's", missing)
	}
	here, _ := net.Pipe()
	if _, err := newCollected(j.Shards()).complete(&Link{Stream: here}, j, nil); !errors.Is(err, ErrFrame) {
		t.Errorf("chunks without values: %v", err)
	}
}

// A frame above its limit is refused by its header.
func TestLimit(t *testing.T) {
	here, there := net.Pipe()
	sent := make(chan error)
	go func() { sent <- (&Link{Stream: here}).send(frameOf((&Invitation{Witness: make([]byte, 17)}).visit)) }()
	_, err := Accept(&Link{Stream: there}, 16, nil)
	if cut := <-sent; !errors.Is(err, ErrFrame) || !errors.Is(cut, io.ErrClosedPipe) {
		t.Errorf("read: %v; written: %v", err, cut)
	}
}

// A request has one encoding, and is refused or answered in the shape that the conductor expects.
func FuzzRequest(f *testing.F) {
	v, h, plan := load(f, "mixed_p2_d5_odd", "mixed2"), &helper{}, shard.Plan{LogShards: 2}
	v.prove(f, plan, h)
	j, _ := v.participant(plan)
	for _, b := range h.requests(f, j) {
		f.Add(b)
	}
	var values []shard.Result
	for i := range j.Shards() {
		values = append(values, blank(j, &shard.Step{Kind: shard.Evaluate}, i))
	}
	chunks := j.Chunks(values)
	f.Fuzz(func(t *testing.T, b []byte) {
		j, p := v.participant(plan)
		defer p.Release()
		r, again := &request{job: j}, &coder{mode: writing}
		if decode(b, r.visit) != nil {
			return
		}
		if r.visit(again); !bytes.Equal(again.b, b) || len(b) > maxRequest(j) {
			t.Fatal("a request has two forms, or is above the limit")
		}
		r.step.Seen.Chunks = chunks
		_, frames, _ := (&Seat{Job: j, Part: p}).do(r)
		for k, got := range frames {
			if want := blank(j, &r.step, r.shards[k]); len(got) != len(frameOf(answer{j, &want}.visit)) {
				t.Fatalf("%s of shard %d has another shape", r.step.Kind, r.shards[k])
			}
		}
	})
}
