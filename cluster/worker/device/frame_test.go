package device

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/handover"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/system/weakness"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden frames")

// samples has one message of each kind.
func samples() []Message {
	u := Usage{Wall: time.Second, CPU: 900 * time.Millisecond, PeakBytes: 30 << 20, Cells: 407347, Stages: []StageUsage{{"trace", 13 * time.Millisecond}, {"grind", 41 * time.Millisecond}}}
	k := KeyID{ChainID: 7, Fingerprint: [32]byte{1, 2, 3}}
	return []Message{
		&Load{KeyID: k, Family: "pruning", Variant: "block-16", Blob: []byte("a key")},
		&Task{ID: 5, Spec: []byte("a spec"), Witness: []byte("a witness")},
		&Calibrate{Family: "pruning"},
		&Drop{ID: 5},
		&Load{KeyID: k, Family: "pruning", Variant: "block-16", Blob: []byte("a key"), IsPreload: true},
		&Ready{Threads: 2, Kernels: "cpu-avx512"},
		&Held{Keys: []KeyID{k, {ChainID: 1 << 63}}},
		&Stage{ID: 5, Name: "quotient-commit"},
		&Proved{ID: 5, Usage: u, File: []byte("a proof")},
		&Failed{ID: 5, Outcome: InvalidWitness, Usage: Usage{}, Code: "C404-invalid-witness", Reason: "row 3"},
		&Measured{Usage: u},
		&Task{ID: 6, Spec: []byte("a spec"), Witness: []byte("a witness"), Role: Helps | Resumes, LinkCount: 1},
		&Piece{ID: 6, Link: 2, Data: []byte("a step")},
		&Journal{Message: []byte("a journal")},
		&GPUWork{ID: 7, Tasks: 30, Busy: time.Second, Failure: "why"},
		&LoadCircuit{Fingerprint: k.Fingerprint, Body: []byte("a body"), Values: []byte("values")},
		&Task{ID: 8, Spec: []byte("a spec"), WitnessInFile: true},
		&Task{ID: 9, Spec: []byte("a spec"), WitnessInFile: true, Role: Coordinates, LinkCount: 3, Cut: Cut{LogShards: 4, Accelerated: true, Relayed: true, Shares: []uint8{10, 3, 3}}},
		&Load{KeyID: k, Family: "pruning", Variant: "block-16", Blob: []byte("a key"), IsPreload: true, Evictable: []KeyID{{ChainID: 1 << 63}}},
		&Evicted{Keys: []KeyID{k}},
		&Task{ID: 10, Spec: []byte("a spec"), UsesKeptWitness: true},
		&Task{ID: 11, Spec: []byte("a spec"), UsesKeptWitness: true, Role: Coordinates | Resumes},
		&Claim{ID: 9},
		&Yield{ID: 9},
		&Recover{ID: 9, Position: 640},
		&Recovered{Recover{ID: 9, Position: 640}, handover.Piece{Extent: handover.Extent{Offset: 8000, Run: 4, Stride: 800}, Data: []byte("two rows"), Continues: true}},
		&Leave{ID: 9},
		&Advance{ID: 9, Done: 250_000, Begun: 500_000},
		&LoadCircuit{Fingerprint: k.Fingerprint, Body: []byte("a body"), ValuesInFile: true},
		&Progress{StepCount: 12},
		&Progress{StepCount: 12, AwaitedRank: 3},
		&Steps{ID: 9, Message: []byte("steps")},
		&KeyProgress{Done: 250_000, Begun: 500_000},
		&Cancel{},
		&Cancelled{},
		&Prepare{ID: 12, Rank: 2, Cut: Cut{LogShards: 4, Shares: []uint8{10, 3, 3}}, Spec: []byte("a spec")},
		&Arrived{ID: 12, Bytes: 2 << 20},
		&Ready{Threads: 2, Kernels: "cpu-avx512", CanPrepare: true},
	}
}

func frame(t testing.TB, m Message) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := Write(&b, m); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestGolden(t *testing.T) {
	const name = "testdata/frames_v1.txt"
	got := fmt.Sprintf("magic %s\n", hex.EncodeToString([]byte(Magic)))
	for _, m := range samples() {
		got += fmt.Sprintf("%s %s\n", strings.TrimPrefix(reflect.TypeOf(m).String(), "*device."), hex.EncodeToString(frame(t, m)))
	}
	if *rewrite {
		if err := os.WriteFile(name, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("frames\n%swant\n%s", got, want)
	}
}

func TestRoundTrip(t *testing.T) {
	for _, m := range samples() {
		got, err := Read(bytes.NewReader(frame(t, m)))
		if err != nil || !reflect.DeepEqual(got, m) {
			t.Errorf("%+v, %v, want %+v", got, err, m)
		}
	}
}

func TestFailureCarriesItsViolation(t *testing.T) {
	long := strings.Repeat("n", definition.MaxNameBytes)
	for cause, want := range map[error]*rppv1.Violation{
		&air.ConstraintError{Table: "t", Row: 3, Constraint: 2}: {Table: "t", Row: 3, Constraint: 2},
		&engine.BusError{Bus: long, Table: long, Row: 4}:        {Table: long, Row: 4, Unbalanced: true, Bus: long},
		engine.ErrTooFewChunks:                                  nil,
	} {
		m, err := Read(bytes.NewReader(frame(t, failureMessage(1, Usage{}, &engine.InvalidWitness{Err: cause}))))
		if err != nil || !proto.Equal(m.(*Failed).Err().Violation, want) {
			t.Errorf("%+v, %v, want %v", m, err, want)
		}
	}
}

func TestRefusalOfALeakHasItsOwnCode(t *testing.T) {
	for cause, want := range map[error]fault.Code{
		&weakness.Error{Weakness: weakness.Weakness{Name: weakness.RevealedBus}}: fault.CodeWeakness,
		mask.ErrWeakSeed:       fault.CodeWeakness,
		engine.ErrTooFewChunks: fault.CodeInvalidWitness,
	} {
		if got := failureMessage(1, Usage{}, &engine.InvalidWitness{Err: cause}).Err(); got.Outcome != InvalidWitness || got.Code != want {
			t.Errorf("got %v, want the code %s", got, want)
		}
	}
}

func TestReadRejects(t *testing.T) {
	for _, m := range samples() {
		b := frame(t, m)
		for n := 1; n < len(b); n++ {
			if _, err := Read(bytes.NewReader(b[:n])); err == nil {
				t.Fatalf("%T: the first %d bytes are a frame", m, n)
			}
		}
		h := make([]byte, headerBytes)
		binary.LittleEndian.PutUint32(h, uint32(maxPayloadBytes[m.kind()]+1))
		h[4] = byte(m.kind())
		if _, err := Read(bytes.NewReader(h)); !errors.Is(err, ErrFrame) || !strings.Contains(err.Error(), "but the limit is") {
			t.Errorf("%T one byte too long: %v", m, err)
		}
	}
	for name, b := range map[string][]byte{
		"unknown kind":    {1, 0, 0, 0, 77, 0},
		"empty unknown":   {0, 0, 0, 0, 77},
		"name too long":   frameOf(KindCalibrate, append([]byte{MaxNameBytes + 1}, make([]byte, MaxNameBytes)...)...),
		"too many keys":   frameOf(KindHeld, append([]byte{MaxKeys + 1}, make([]byte, 40*MaxKeys)...)...),
		"spec too long":   frameOf(KindTask, append(make([]byte, 8), 0xff, 0xff, 0xff, 0xff)...),
		"negative time":   frameOf(KindMeasured, append([]byte{0, 0, 0, 0, 0, 0, 0, 0x80}, make([]byte, 25)...)...),
		"outcome success": frameOf(KindFailed, append(append(make([]byte, 8), 1), make([]byte, 33+1+2)...)...),
		"bytes follow":    frameOf(KindCalibrate, 1, 'a', 'b'),
	} {
		if _, err := Read(bytes.NewReader(b)); !errors.Is(err, ErrFrame) {
			t.Errorf("%s: %v, want ErrFrame", name, err)
		}
	}
	if _, err := Read(bytes.NewReader(nil)); err != io.EOF {
		t.Errorf("no frame: %v, want EOF", err)
	}
	if err := ReadMagic(strings.NewReader("RPPDEV\x00\x02")); !errors.Is(err, ErrFrame) {
		t.Errorf("another version: %v", err)
	}
}

func frameOf(k Kind, payload ...byte) []byte {
	return append(append(binary.LittleEndian.AppendUint32(nil, uint32(len(payload))), byte(k)), payload...)
}

// Every kind has a bound, and what is written is cut to what can be read.
func TestLimits(t *testing.T) {
	for _, m := range samples() {
		if _, ok := maxPayloadBytes[m.kind()]; !ok {
			t.Errorf("%T has no bound", m)
		}
	}
	long := strings.Repeat("x", 3<<10)
	u := Usage{Stages: make([]StageUsage, MaxStages+3)}
	for i := range u.Stages {
		u.Stages[i].Name = long
	}
	keys := make([]KeyID, MaxKeys)
	for _, m := range []Message{
		&Calibrate{Family: long}, &Ready{Kernels: long}, &Held{Keys: keys}, &Stage{Name: long},
		&Failed{Outcome: Crashed, Usage: u, Code: long, Reason: long}, &Measured{Usage: u},
		&Load{Family: long, Variant: long}, &Task{Spec: make([]byte, spec.MaxBytes)},
	} {
		if _, err := Read(bytes.NewReader(frame(t, m))); err != nil {
			t.Errorf("the largest %T cannot be read: %v", m, err)
		}
	}
	if err := Write(io.Discard, &Task{Spec: make([]byte, spec.MaxBytes), Witness: make([]byte, 64<<20+1)}); !errors.Is(err, ErrFrame) {
		t.Errorf("a witness that is too large: %v", err)
	}
}

func TestLargePayloadsAreAllocatedAfterTheyBegin(t *testing.T) {
	if b, err := readPayload(bytes.NewReader([]byte{1}), 1<<30); err == nil || cap(b) > 16<<20 {
		t.Errorf("one byte of a large payload gives a buffer of %d bytes and the error %v", cap(b), err)
	}
	want := bytes.Repeat([]byte{1, 2, 3}, MaxPieceBytes)
	if b, err := readPayload(bytes.NewReader(want), len(want)); err != nil || !bytes.Equal(b, want) {
		t.Errorf("a large payload has changed (%v)", err)
	}
	if _, err := readPayload(bytes.NewReader(want), len(want)+1); err == nil {
		t.Error("a truncated payload was accepted")
	}
}

func FuzzRead(f *testing.F) {
	for _, m := range samples() {
		f.Add(frame(f, m))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := Read(bytes.NewReader(b))
		if err != nil {
			return
		}
		if got := frame(t, m); !bytes.HasPrefix(b, got) {
			t.Fatalf("%T has two forms", m)
		}
	})
}
