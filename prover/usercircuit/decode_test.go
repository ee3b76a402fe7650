package usercircuit_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/shapetest"
)

const modulus = 1<<64 - 1<<32 + 1

var cpu = device.NewCPU(2)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type files struct {
	circuit, statement, traces, proof []byte
	seed                              *custom.Seed
}

func read(stem string) files {
	file := func(extension string) []byte { return must(os.ReadFile(stem + extension)) }
	f := files{circuit: file(".circuit"), statement: file(".statement"), traces: file(".traces"), proof: file(".proof")}
	if strings.Contains(stem, "hiding") {
		f.seed = (*custom.Seed)(must(hex.DecodeString(string(file(".seed")))))
	}
	return f
}

// eachGolden runs a test on every Goldilocks case that Plonky3 has proved.
func eachGolden(t *testing.T, test func(*testing.T, files)) {
	paths := must(filepath.Glob("testdata/*.circuit"))
	if len(paths) == 0 {
		t.Fatal("there are no golden files")
	}
	for _, path := range paths {
		stem := strings.TrimSuffix(path, ".circuit")
		t.Run(filepath.Base(stem), func(t *testing.T) { test(t, read(stem)) })
	}
}

func squares(t *testing.T, logRows, width int) (f files) {
	design := shapetest.Goldilocks{LogRows: logRows, Width: width, Degree: 2, Hash: merkle.Keccak, FRI: fri.Params{LogBlowup: 2, MaxLogArity: 2, NumQueries: 9}}
	f.circuit, f.statement, f.traces = design.Files(t)
	return f
}

func (f files) open() (custom.Circuit, custom.Statement, custom.Traces, error) {
	c, err := usercircuit.File(f.circuit)
	if err != nil {
		return nil, nil, nil, err
	}
	st, err := usercircuit.Statement(f.statement, c)
	if err != nil {
		return nil, nil, nil, err
	}
	traces, err := st.ReadTraces(custom.TraceFile{Data: bytes.NewReader(f.traces), Size: int64(len(f.traces))}, cpu)
	return c, st, traces, err
}

func (f files) prove(frugal bool) ([]byte, error) {
	c, _, traces, err := f.open()
	if err != nil {
		return nil, err
	}
	key := must(c.NewKey(engine.KeyOrdinary, cpu))
	defer key.Release()
	return key.Prove(engine.ProvingPlan{Mode: engine.Mode{Frugal: frugal}}, traces, f.seed, engine.Options{Device: cpu, Plan: shard.DefaultPlan()})
}

func TestProofsEqualThoseOfPlonky3(t *testing.T) {
	eachGolden(t, func(t *testing.T, f files) {
		for _, frugal := range []bool{false, true} {
			if proof, err := f.prove(frugal); err != nil || !bytes.Equal(proof, f.proof) {
				t.Errorf("frugal: %t; the proof differs (%v)", frugal, err)
			}
		}
		c := must(usercircuit.File(f.circuit))
		c.Accept(weakness.Of(weakness.UnboundPeriodic, weakness.WeakHash)) // Some vectors have made-up round constants.
		st := must(usercircuit.Statement(f.statement, c))
		claim, o := must(st.Claim(0)), custom.ClaimOptions{Device: cpu}
		must(claim.Verify(f.proof, o))
		f.proof[len(f.proof)/2] ^= 1
		if _, err := claim.Verify(f.proof, o); !errors.As(err, new(*verifier.Error)) {
			t.Errorf("a changed proof: %v", err)
		}
		if !bytes.Equal(st.Encode(), f.statement) || must(usercircuit.Size(bytes.NewReader(f.circuit))) != int64(len(f.circuit)) {
			t.Error("the statement or the size of the definition has changed")
		}
		if size := st.ProofBytes(); 4*size < 3*int64(len(f.proof)) || 3*size > 4*int64(len(f.proof)) {
			t.Errorf("the estimate is %d bytes, but the proof has %d", size, len(f.proof))
		}
	})
}

// Only the GPU of an earlier release lacks the field.
func TestGPUsHaveTheField(t *testing.T) {
	c, st, _, err := squares(t, 4, 1).open()
	if err != nil || c.Needs()&capability.Goldilocks == 0 {
		t.Fatalf("the circuit needs %#x: %v", c.Needs(), err)
	}
	if choice := st.Plans(1, engine.AnyKey, engine.Mode{GPU: true}).Choose(); !choice.GPU || choice.Notice != "" {
		t.Errorf("the choice is %+v, with the notice %q", choice.Mode, choice.Notice)
	}
}

// Both instances must return the same error values and types, or the commands lose their error codes.
func TestErrorsAreShared(t *testing.T) {
	f := squares(t, 4, 1)
	f.traces[len(f.traces)-8] ^= 1
	if _, err := f.prove(false); !errors.Is(err, stark.ErrContradiction) {
		t.Errorf("proving a broken trace: %v", err)
	}
	c, _, traces, _ := f.open()
	key := must(c.NewKey(engine.KeyOrdinary, cpu))
	defer key.Release()
	if broken, ok := errors.AsType[*air.ConstraintError](key.Diagnose(traces, cpu, 0, nil)); !ok || broken.Row != 15 {
		t.Errorf("checking a broken trace: %v", broken)
	}
	other := must(usercircuit.Body(c.Body()))
	must(0, other.ReadValues(bytes.NewReader(make([]byte, c.ValuesBytes())), c.ValuesBytes()))
	if err := other.CommitValues(cpu, 0); !errors.Is(err, engine.ErrCommitment) {
		t.Errorf("other preprocessed values: %v", err)
	}
}

func TestRefusalsNameTheCause(t *testing.T) {
	good, narrow := squares(t, 4, 1), read("../definition/testdata/08-uni-babybear-w16")
	with := func(file []byte, at int, v uint64) []byte {
		file = slices.Clone(file)
		binary.LittleEndian.PutUint64(file[at:], v)
		return file
	}
	constant := bytes.Index(good.circuit, binary.LittleEndian.AppendUint64(nil, 0xfedcba9876543210))
	const modulusAt, degreeAndHashAt, offsetAt = 16, 24, 20
	for want, f := range map[string]files{
		"is not below the modulus, in row 15":             {circuit: good.circuit, statement: good.statement, traces: with(good.traces, len(good.traces)-8, modulus)},
		"a preprocessed word is not below the modulus":    {circuit: with(good.circuit, len(good.circuit)-8, 1<<64-1)},
		"constant not below the modulus":                  {circuit: with(good.circuit, constant, modulus)},
		"the field of 2130706433 elements":                {circuit: with(good.circuit, modulusAt, 2130706433)},
		"with an extension of degree 4":                   {circuit: with(good.circuit, degreeAndHashAt, 1<<32|4)},
		"poseidon2-w16":                                   {circuit: with(good.circuit, degreeAndHashAt, 2<<32|2)},
		"want a multiple of 8":                            {circuit: good.circuit, statement: good.statement, traces: with(good.traces, offsetAt, 28)},
		"over a 31-bit field, but the definition is over": {circuit: good.circuit, statement: narrow.statement},
		"over Goldilocks, but the definition is over":     {circuit: narrow.circuit, statement: narrow.statement, traces: good.traces},
		"use a newer rpp-node":                            {circuit: append([]byte("RPPCIRC\x04"), good.circuit[8:]...)},
	} {
		if _, _, _, err := f.open(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	if _, err := usercircuit.File(good.circuit[:40]); !errors.Is(err, definition.ErrFile) {
		t.Errorf("a truncated file: %v", err)
	}
}

// A definition that a cluster accepts must encode to the same bytes, and no change of one byte may cause a panic.
func TestChangedDefinitions(t *testing.T) {
	eachGolden(t, func(t *testing.T, f files) {
		body, _, err := usercircuit.Split(f.circuit)
		if err != nil || !bytes.HasPrefix(f.circuit, body) {
			t.Fatalf("splitting the file: %v", err)
		}
		random, refused := rand.New(rand.NewPCG(1, 2)), 0
		for range 300 {
			changed := slices.Clone(body)
			changed[random.IntN(len(changed))] ^= 1 << random.IntN(8)
			if c, err := usercircuit.Registered(changed); err != nil {
				refused++
			} else if !bytes.Equal(c.Body(), changed) {
				t.Fatal("an accepted definition has another encoding")
			}
		}
		if refused == 0 {
			t.Error("no change was refused")
		}
	})
}
