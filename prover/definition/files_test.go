package definition_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/verifier"
)

// readAll reads the three files, and fails the test unless what it accepts is written back the same.
func readAll(tb testing.TB, f files) error {
	s, err := definition.Decode(f.circuit)
	if err != nil {
		return err
	}
	if !bytes.Equal(definition.Encode(s), f.circuit) {
		tb.Fatal("an accepted definition is written back differently")
	}
	st, err := definition.DecodeStatement(f.statement, s)
	if err != nil {
		return err
	}
	if !bytes.Equal(definition.EncodeStatement(st), f.statement) {
		tb.Fatal("an accepted statement is written back differently")
	}
	traces, err := readTraces(f.traces, s, st)
	if err == nil {
		err = s.Circuit.CheckShape(traces, st.Publics)
	}
	for _, t := range traces {
		t.Put()
	}
	return err
}

// Random circuits survive the files, have one proof however it is cut, and that proof holds only
// for its own statement.
func TestRandomCircuits(t *testing.T) {
	testenv.Long(t)
	seeds := uint64(150)
	if testing.Short() {
		seeds = 40
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			f := draw(t, seed, 13)
			if err := readAll(t, f); err != nil {
				t.Fatal(err)
			}
			proof, err := f.prove(t, whole())
			if err != nil {
				t.Fatal(err)
			}
			if err := f.verify(t, proof); err != nil {
				t.Fatal(err)
			}
			cut := stark.Options{Device: device.NewCPU(1), Plan: shard.Plan{LogShards: int(seed % 4)}, Participants: int(seed % 3), Frugal: seed%2 == 0}
			if other, err := f.prove(t, cut); err != nil || !bytes.Equal(other, proof) {
				t.Errorf("the proof differs when it is cut into shards (%v)", err)
			}
			c, st := f.open(t)
			for _, columns := range st.Periodic {
				for _, column := range columns {
					one := c.Sys.Ext.Base.One()
					column[0] = c.Sys.Ext.Base.Add(column[0], one)
					if verifier.VerifyBytes(c.Sys, st, proof, definition.MaxProofBytes) == nil {
						t.Error("the proof holds for another periodic value")
					}
					column[0] = c.Sys.Ext.Base.Sub(column[0], one)
				}
			}
		})
	}
}

// Every truncation is refused. Any other damage is refused or gives another valid file, and no
// reader panics or allocates out of proportion.
func TestDamagedFiles(t *testing.T) {
	testenv.Long(t)
	rng := rand.New(rand.NewPCG(1, 2))
	for seed := range uint64(12) {
		f := draw(t, seed, 3)
		for _, part := range []*[]byte{&f.circuit, &f.statement, &f.traces} {
			intact := *part
			for n := 0; n < len(intact); n += 1 + len(intact)/150 {
				if *part = intact[:n]; readAll(t, f) == nil {
					t.Fatalf("seed %d: the first %d bytes of %.7s are accepted", seed, n, intact)
				}
			}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			const mutants = 150
			for range mutants {
				*part = slices.Clone(intact)
				at := rng.IntN(len(intact) - 3)
				binary.LittleEndian.PutUint32((*part)[at:], rng.Uint32()>>rng.IntN(32))
				_ = readAll(t, f) // it may be another valid file
			}
			runtime.ReadMemStats(&after)
			if each := (after.TotalAlloc - before.TotalAlloc) / mutants; each > 1<<20 {
				t.Errorf("seed %d: a damaged %.7s takes %d bytes on average", seed, intact, each)
			}
			*part = intact
		}
	}
}

// zeros is a file that is zero after its first bytes, and that counts how much of it is read.
type zeros struct {
	head []byte
	read int
}

func (z *zeros) ReadAt(p []byte, at int64) (int, error) {
	clear(p)
	copy(p, z.head[min(at, int64(len(z.head))):])
	z.read += len(p)
	return len(p), nil
}

func TestOversizedFilesAreRefusedUnread(t *testing.T) {
	f := draw(t, 1, 3)
	c, st := f.open(t)
	for name, read := range map[string]func(io.ReaderAt) error{
		"definition": func(r io.ReaderAt) error { _, err := definition.Read(r, definition.MaxBytes+1); return err },
		"statement": func(r io.ReaderAt) error {
			_, err := definition.ReadStatement(r, definition.MaxStatementBytes+1, c.Sys)
			return err
		},
		"traces": func(r io.ReaderAt) error {
			_, err := definition.TraceFile{Data: r, Size: definition.MaxTracesBytes + 1}.Read(c.Sys, st.LogHeights, tree.Sequential)
			return err
		},
	} {
		file := &zeros{}
		if err := read(file); !errors.Is(err, definition.ErrTooLarge) || file.read > 0 {
			t.Errorf("%s: %v after %d bytes, want ErrTooLarge at once", name, err, file.read)
		}
	}
	file := &zeros{}
	if _, err := definition.Read(file, definition.MaxBytes); !errors.Is(err, definition.ErrFile) || file.read > 64 {
		t.Errorf("a large file of zeros: %v after %d bytes", err, file.read)
	}
}

func TestRefusalsNameTheCause(t *testing.T) {
	good, other := named(t, "fib3_p2w16_uni_small").files(t), named(t, "mixed2_p2w16_batch_small").files(t)
	with := func(b []byte, at int, word uint32) []byte {
		b = slices.Clone(b)
		binary.LittleEndian.PutUint32(b[at:], word)
		return b
	}
	const format, modulus, hash, challenger, blowup, queries, tables = 8, 16, 24, 28, 32, 44, 80 // offsets in a definition
	width := tables + 8 + int(good.circuit[tables+4])                                            // behind the name of the table
	chunks := width + 24
	for want, f := range map[string]files{
		"the file is empty":                      {nil, nil, nil},
		"the file is a statement, but should":    {good.statement, nil, nil},
		"looks like JSON":                        {[]byte("\ufeff {\"format\": 1}"), nil, nil},
		"format version 4":                       {append([]byte("RPPCIRC\x04"), good.circuit[8:]...), nil, nil},
		"the circuit is over Goldilocks":         {append([]byte("RPPCIRC\x03"), good.circuit[8:]...), nil, nil},
		"1 bytes follow":                         {append(slices.Clone(good.circuit), '\n'), nil, nil},
		"the proof format is 6":                  {with(good.circuit, format, 6), nil, nil},
		"field of 2147483647 elements":           {with(good.circuit, modulus, 1<<31-1), nil, nil},
		"cannot be combined with the challenger": {with(good.circuit, challenger, 1), nil, nil},
		"with the challenger sha256":             {with(good.circuit, challenger, 3), nil, nil},
		"the hash suite blake3 cannot":           {with(good.circuit, hash, 5), nil, nil},
		"the hash suite: 6 is not":               {with(good.circuit, hash, 6), nil, nil},
		"the challenger: 5 is not":               {with(good.circuit, challenger, 5), nil, nil},
		"fri.log_blowup: 0":                      {with(good.circuit, blowup, 0), nil, nil},
		"the tables: 1025, but the limit":        {with(good.circuit, tables, 1025), nil, nil},
		"quotient chunks, but the limit":         {with(good.circuit, chunks, 17), nil, nil},
		"the proof would have over":              {with(with(good.circuit, queries, 1<<16), width, 1<<16), good.statement, nil},
		"the statement has 4 tables":             {good.circuit, other.statement, nil},
		"2^27 rows, but the limit is":            {good.circuit, with(good.statement, 12, 27), nil},
		"the traces file has 4 tables":           {good.circuit, good.statement, other.traces},
		"2^4 rows of 2 columns in the traces":    {good.circuit, good.statement, with(good.traces, 12, 4)},
		"has offset 0":                           {good.circuit, good.statement, with(good.traces, 20, 0)},
		"not below the modulus":                  {good.circuit, good.statement, with(good.traces, len(good.traces)-4, 0x7f000001)},
		"65536 bytes follow the last table":      {good.circuit, good.statement, append(slices.Clone(good.traces), make([]byte, definition.Alignment)...)},
	} {
		if err := readAll(t, f); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

// A definition verifies with its commitment alone, proves only with its values, and is refused if
// the two disagree.
func TestPreprocessedValuesAndCommitment(t *testing.T) {
	v := named(t, "mixed2_p2w16_batch_small")
	c, st := v.files(t).open(t)
	complete := definition.Encode(c.Sys)
	bare, err := definition.Decode(append(definition.EncodeBody(c.Sys), 0, 0, 0, 0))
	if err != nil {
		t.Fatal(err)
	}
	if err := verifier.VerifyBytes(bare, st, v.proof(t), definition.MaxProofBytes); err != nil {
		t.Errorf("without the values: %v", err)
	}
	if _, err := engine.NewKey(bare, device.NewCPU(1)); !errors.Is(err, engine.ErrNoValues) {
		t.Errorf("proving without the values: %v", err)
	}
	complete[len(complete)-4] ^= 1
	changed, err := definition.Decode(complete)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := engine.NewKey(changed, device.NewCPU(1)); !errors.Is(err, engine.ErrCommitment) {
		t.Errorf("with a changed value: %v", err)
	}
	bare.PrepCap = nil
	if _, err := definition.Decode(definition.Encode(bare)); !errors.Is(err, definition.ErrFile) {
		t.Errorf("with neither: %v", err)
	}
}

// Traces without a valid proof end the proof early, and the diagnosis names the place but no cell.
func TestDiagnosis(t *testing.T) {
	diagnose := func(f files) error {
		if _, err := f.prove(t, whole()); !errors.Is(err, stark.ErrContradiction) {
			t.Fatalf("proving: %v, want a contradiction", err)
		}
		c, st := f.open(t)
		traces, err := readTraces(f.traces, c.Sys, st)
		if err != nil {
			t.Fatal(err)
		}
		return engine.Diagnose(c.Sys, st, traces, nil)
	}
	f := named(t, "periodic_xp3_p2_batch_small").files(t)
	f.traces[len(f.traces)-4] ^= 1
	_, st := f.open(t)
	if e, ok := errors.AsType[*air.ConstraintError](diagnose(f)); !ok || e.Row != 1<<st.LogHeights[0]-1 || e.Constraint != 0 {
		t.Errorf("a wrong last cell: %v", e)
	}

	const unbalanced = "negative/range_p2_d5_small_table1.instance.json"
	c, _ := named(t, "range_p2_d5_small").files(t).open(t)
	err := diagnose(loadVector(t, "format08", "range_p2_d5_small.circuit.json", unbalanced, c.Sys.Custom.Format, c.Sys.Custom.Kind))
	if e, ok := errors.AsType[*engine.BusError](err); !ok || e.Bus == "" || strings.Contains(e.Error(), "[") {
		t.Errorf("an unbalanced bus: %v", err)
	}

	// In format 0.7, a degree hint that is too small replaces the true degree.
	hint := named(t, "hint2_p2_batch_small")
	hint.format = 0
	if err := diagnose(hint.files(t)); !errors.Is(err, engine.ErrTooFewChunks) {
		t.Errorf("a degree hint that is too small: %v", err)
	}
}

func FuzzDefinition(f *testing.F) {
	for seed := range uint64(8) {
		f.Add(draw(f, seed, 2).circuit)
	}
	f.Fuzz(func(t *testing.T, file []byte) { _ = readAll(t, files{circuit: file}) })
}

func FuzzStatement(f *testing.F) {
	var all []files
	for seed := range uint8(8) {
		all = append(all, draw(f, uint64(seed), 2))
		f.Add(seed, all[seed].statement)
	}
	f.Fuzz(func(t *testing.T, which uint8, file []byte) {
		_ = readAll(t, files{circuit: all[which%8].circuit, statement: file})
	})
}

func FuzzTraces(f *testing.F) {
	var all []files
	for seed := range uint8(8) {
		all = append(all, draw(f, uint64(seed), 2))
		f.Add(seed, all[seed].traces)
	}
	f.Fuzz(func(t *testing.T, which uint8, file []byte) {
		base := all[which%8]
		_ = readAll(t, files{base.circuit, base.statement, file})
	})
}

// FuzzProof feeds bytes to the decoders of all four layouts, and to the verifier behind them.
func FuzzProof(f *testing.F) {
	var all []files
	var proofs [][]byte
	for seed := range uint8(16) {
		all = append(all, draw(f, uint64(seed), 3))
		proof, err := all[seed].prove(f, whole())
		if err != nil {
			f.Fatal(err)
		}
		proofs = append(proofs, proof)
		f.Add(seed, proof)
	}
	f.Fuzz(func(t *testing.T, which uint8, proof []byte) {
		c, st := all[which%16].open(t)
		if p, err := c.Sys.Codec().Decode(proof, definition.MaxProofBytes); err == nil && !bytes.Equal(c.Sys.Codec().Encode(nil, p), proof) {
			t.Error("an accepted encoding is written back differently")
		}
		// These parameters have so few bits that another witness can be valid too.
		if err := verifier.VerifyBytes(c.Sys, st, proof, definition.MaxProofBytes); err != nil && bytes.Equal(proof, proofs[which%16]) {
			t.Errorf("the valid proof: %v", err)
		}
	})
}
