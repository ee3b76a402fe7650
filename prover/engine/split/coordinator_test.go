package split

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"iter"
	"math/rand/v2"
	"net"
	"path"
	"sync"
	"testing"

	"rpp-node/prover/definition/interop"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/vectors"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

// vector is a proof of upstream's.
type vector struct {
	key   *stark.Key
	in    *interop.Instance
	proof []byte
	masks mask.Generator // nil unless the proof hides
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
	return &vector{stark.NewKey(s, device.NewCPU(1)), in, vectors.Bytes(t, "batch2/"+circuit+".bin"), nil}
}

func (v *vector) newState(plan shard.Plan) (*ParticipantState, *participant[field.E]) {
	s := new(ParticipantState)
	s.Load(shard.NewJob(v.key.Sys, v.key.Prep, v.key.Programs, v.in.LogHeights, v.in.Publics, plan), v.in.Traces, device.NewCPU(1), shard.Part{})
	s.Job.Masks = v.masks
	return s, s.Participant.(*participant[field.E])
}

// tap is a direction of a stream. It keeps its frames, and may corrupt one.
type tap struct {
	frames  [][]byte
	begun   []byte // the parts of the next frame
	corrupt int    // which, from 1
	bit     int    // is flipped; a negative one cuts the stream there
}

type tapped struct {
	net.Conn
	*tap
}

func (s tapped) Write(part []byte) (int, error) {
	s.begun = append(s.begun, part...)
	if len(s.begun) < headerBytes+int(binary.LittleEndian.Uint32(s.begun))+digestBytes {
		return len(part), nil
	}
	_, err := s.writeFrame(s.begun)
	s.begun = nil
	return len(part), err
}

func (s tapped) writeFrame(b []byte) (int, error) {
	if s.frames = append(s.frames, b); len(s.frames) == s.corrupt {
		if s.bit < 0 {
			defer s.Close()
			return s.Conn.Write(b[:-s.bit%len(b)])
		}
		corrupted := bytes.Clone(b)
		corrupted[s.bit/8%len(b)] ^= 1 << (s.bit % 8)
		return s.Conn.Write(corrupted)
	}
	return s.Conn.Write(b)
}

// helper is one under test.
type helper struct {
	down, up tap
	link     Link // the coordinator's end
}

// requests are those that it has got, each with its bytes.
func (h *helper) requests(t testing.TB, j *shard.Job) iter.Seq2[*request[field.E], []byte] {
	return func(yield func(*request[field.E], []byte) bool) {
		for frames := h.down.frames[1:]; len(frames) > 0; {
			r, b := &request[field.E]{job: j}, frames[0][headerBytes:len(frames[0])-digestBytes]
			if err := decode(b, r.visit); err != nil {
				t.Fatal(err)
			}
			if frames = frames[1:]; r.delivery == chunksInline {
				frames = frames[len(blankChunks(j)):]
			}
			if !yield(r, b) {
				return
			}
		}
	}
}

// prove wants upstream's bytes of a proof with helpers, and returns what the coordinator has run.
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
			in, err := new(ParticipantState).Accept(l, 16, nil)
			if err == nil {
				s, p := v.newState(in.Plan)
				defer p.Release()
				err = s.Serve(l, nil, nil)
			}
			if err != nil && h.down.corrupt+h.up.corrupt == 0 {
				t.Errorf("%+v: %v", plan, err)
			}
		})
	}
	c := Invite(links, nil, nil, &Invitation{Fingerprint: [32]byte{1}, ChainID: 7, Plan: plan, Witness: []byte("witness")}, nil)
	s, own := v.newState(plan)
	defer own.Release()
	c.AssignShards(s, nil)
	p, err := c.Prove(v.key, &stark.Witness{Traces: v.in.Traces, Publics: v.in.Publics}, stark.Options{Device: device.NewCPU(1), Plan: plan})
	c.Dismiss()
	all.Wait()
	if err != nil || !bytes.Equal(p, v.proof) {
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
					t.Errorf("2^%d shards, %d participants: the coordinator has opened %d, want %d", log, count, ran[shard.Open], want)
				}
			}
		}
	}
}

// Every frame in turn is cut short or has a bit flipped: that helper is dropped, and no other.
func TestHelperLost(t *testing.T) {
	testenv.Long(t)
	rng := rand.New(rand.NewPCG(1, 2))
	plan := shard.Plan{LogShards: 2}
	for _, v := range both(t) {
		sound := &helper{}
		v.prove(t, plan, sound, &helper{})
		for frame := 1; frame <= len(sound.up.frames); frame++ {
			flip, cut := tap{corrupt: frame, bit: rng.IntN(1 << 20)}, tap{corrupt: frame, bit: -1 - rng.IntN(1<<20)}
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

func blankChunks(j *shard.Job) (chunks []matrix.Matrix) {
	for _, m := range j.Round(system.Quotient).Mats {
		chunks = append(chunks, matrix.New(1<<j.LogHeights[m.Table], j.Sys.Ext.D))
	}
	return chunks
}

// A helper gets the quotient once, and refuses a step that needs it before then.
func TestQuotientTravelsOnce(t *testing.T) {
	v, h, plan := load(t, "mixed_p2_d5_odd", "mixed2"), &helper{}, shard.Plan{LogShards: 2}
	v.prove(t, plan, h)
	s, p := v.newState(plan)
	defer p.Release()
	sent := 0
	for r := range h.requests(t, s.Job) {
		if r.delivery != chunksInline {
			continue
		}
		sent++
		if _, _, err := p.runRequest(r); !errors.Is(err, shard.ErrStep) {
			t.Errorf("a step without its chunks: %v", err)
		}
	}
	if sent != 1 {
		t.Errorf("the chunks were sent %d times", sent)
	}
}

// A coordinator that changes a challenge gets no answer from the rows that were made for the first challenge.
func TestChangedChallengeIsRefused(t *testing.T) {
	v, h, plan := load(t, "mixed_p2_d5_odd", "mixed2"), &helper{}, shard.Plan{LogShards: 2}
	v.prove(t, plan, h)
	s, p := v.newState(plan)
	defer p.Release()
	for r := range h.requests(t, s.Job) {
		if r.step.Tree.Round != system.Permutation {
			continue
		}
		if _, _, err := p.runRequest(r); err != nil {
			t.Fatal(err)
		}
		r.step.Seen.Lookups = new(*r.step.Seen.Lookups)
		r.step.Seen.Lookups.Beta[0]++
		if _, _, err := p.runRequest(r); !errors.Is(err, errChallengeChanged) {
			t.Fatalf("the second challenge: %v", err)
		}
		return
	}
	t.Error("the proof has no lookups")
}

// A frame above its limit is refused by its header.
func TestLimit(t *testing.T) {
	here, there := net.Pipe()
	sent := make(chan error)
	go func() {
		sent <- (&Link{Stream: here}).send(encodeFrame((&Invitation{Witness: make([]byte, 17)}).visit))
	}()
	_, err := new(ParticipantState).Accept(&Link{Stream: there}, 16, nil)
	if cut := <-sent; !errors.Is(err, ErrFrame) || !errors.Is(cut, io.ErrClosedPipe) {
		t.Errorf("read: %v; written: %v", err, cut)
	}
}

// A request has one encoding, and is refused or answered in the shape that the coordinator expects.
func FuzzRequest(f *testing.F) {
	v, h, plan := load(f, "mixed_p2_d5_odd", "mixed2"), &helper{}, shard.Plan{LogShards: 2}
	v.prove(f, plan, h)
	first, _ := v.newState(plan)
	for _, b := range h.requests(f, first.Job) {
		f.Add(b)
	}
	chunks := blankChunks(first.Job)
	f.Fuzz(func(t *testing.T, b []byte) {
		s, p := v.newState(plan)
		defer p.Release()
		j := s.Job
		r, again := &request[field.E]{job: j}, &coder{mode: modeEncode}
		if decode(b, r.visit) != nil {
			return
		}
		if r.visit(again); !bytes.Equal(again.buf, b) || len(b) > maxRequestBytes(j) {
			t.Fatal("a request has two forms, or is above the limit")
		}
		r.step.Seen.Chunks = chunks
		_, frames, _ := p.runRequest(r)
		for k, got := range frames {
			if want := blankResult(j, &r.step, r.shards[k]); len(got) != len(encodeFrame(newResultMessage(j, &r.step, &want, nil).visit)) {
				t.Fatalf("%s of shard %d has another shape", r.step.Kind, r.shards[k])
			}
		}
	})
}
