//width:both

package engine

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

const (
	secretByte    = 173
	holderLogRows = 6
)

// rangeCheck is a hiding circuit whose first table has a secret byte on each row, and looks it up in the second table.
// The first rows exchange a blinding message.
type rangeCheck struct {
	key       *Key
	statement *verifier.Statement
	traces    []matrix.Matrix
	fields    int // of the blinding message
	random    *rand.ChaCha8
}

func newRangeCheck(t *testing.T, x *field.Ext, fields int) *rangeCheck {
	f := x.Base
	holder, table := air.NewBuilder(f, "holder", 2+fields, 0), air.NewBuilder(f, "bytes", 3+fields, 0)
	holder.When(holder.Transition(), func() { holder.AssertEqual(holder.Next(0), holder.Main(0)) })
	holder.Lookup("byte", holder.Const(1), holder.Main(0))
	table.When(table.First(), func() { table.AssertZero(table.Main(0)) })
	table.When(table.Transition(), func() { table.AssertEqual(table.Next(0), table.Main(0).AddConst(1)) })
	table.Provide("byte", table.Main(2+fields), table.Main(0))
	message := func(b *air.Builder) (columns []air.Expr) {
		for k := range fields {
			columns = append(columns, b.Main(2+k))
		}
		return columns
	}
	holder.Send("blinding", holder.Main(1), 1, message(holder)...)
	table.Receive("blinding", table.Main(1), 1, message(table)...)

	params := fri.Params{LogBlowup: 1, MaxLogArity: 3, NumQueries: 2}
	protocol := system.DefaultProtocol(merkle.BLAKE3, params)
	protocol.Format, protocol.Hiding = system.Format08, system.Hiding{RandomCodewords: x.D, Salt: 4, FoldSalt: 4}
	rules := []lookup.Rules{{HintRaises: true, Hiding: true, LogHeight: holderLogRows}, {HintRaises: true, Hiding: true, LogHeight: 8}}
	circuit := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{holder.Table(), table.Table()}}, rules)
	s, err := system.NewCustom(circuit, x, merkle.BLAKE3, params, protocol)
	if err != nil {
		t.Fatal(err)
	}
	c := &rangeCheck{fields: fields, random: rand.NewChaCha8([32]byte{})}
	if c.key, err = NewKey(s, device.NewCPU(1)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.key.Release)
	c.statement = &verifier.Statement{LogHeights: []int{holderLogRows, 8}, Publics: make([][]field.Elem, 2)}
	c.fillTraces(f)
	return c
}

func (c *rangeCheck) fillTraces(f *field.Field) {
	secrets, entries := matrix.New(1<<holderLogRows, 2+c.fields), matrix.New(256, 3+c.fields)
	for r := range secrets.Height() {
		secrets.Row(r)[0] = f.FromUint(secretByte)
	}
	for r := range entries.Height() {
		entries.Row(r)[0] = f.FromUint(uint64(r))
	}
	entries.Row(secretByte)[2+c.fields] = f.FromUint(1 << holderLogRows)
	secrets.Row(0)[1] = f.One()
	for k := range c.fields {
		secrets.Row(0)[2+k] = f.FromUint(c.random.Uint64())
	}
	copy(entries.Row(0)[1:], secrets.Row(0)[1:])
	c.traces = []matrix.Matrix{secrets, entries}
}

// clearBlinding sets the fields of the blinding message to zero.
func (c *rangeCheck) clearBlinding() {
	for _, trace := range c.traces {
		clear(trace.Row(0)[2:][:c.fields])
	}
}

// prove returns proofs of the one witness, each with a new seed.
func (c *rangeCheck) prove(t *testing.T, count int, renews bool) (proofs [][]byte) {
	for range count {
		var seed [mask.SeedBytes]byte
		_, _ = c.random.Read(seed[:])
		w := NewWitness(c.key.Sys, c.statement, c.traces, &seed)
		if !renews {
			w.Renewal = lookup.Renewal{}
		}
		proof, err := ProveUnchecked(c.key.Key, w, stark.Options{Device: device.NewCPU(1)})
		if err == nil {
			err = verifier.VerifyBytesOn(device.NewCPU(1).For, c.key.Sys, c.statement, proof, len(proof))
		}
		if err != nil {
			t.Fatal(err)
		}
		proofs = append(proofs, proof)
	}
	return proofs
}

// equations are linear in the fields of a blinding message. The last element of each is its right side.
type equations [][]field.Elem

// readTerminal returns, for each guess of the byte, the equations that the first terminal of a proof gives.
func readTerminal[T field.Element](t *testing.T, c *rangeCheck, encoded []byte) (byGuess [256]equations) {
	s := c.key.Sys
	x, typed, f := field.Over[T](s.Ext), system.Over[T](s), s.Ext.Base
	proof, err := codec.DecodeOf(s.Codec(), new(codec.MemoryOf[T]), encoded, len(encoded))
	if err != nil {
		t.Fatal(err)
	}
	transcript, err := s.Challenger().Start(s.Ext, &c.statement.Start)
	if err != nil {
		t.Fatal(err)
	}
	typed.Begin(transcript, c.statement.LogHeights, proof.Main, c.statement.Publics)
	challenges := typed.Lookup(transcript)
	powers := x.Powers(challenges.Beta, c.fields)
	for guess := range byGuess {
		lookups := x.MulBase(x.Inv(x.SubBase(challenges.Prefix[0], f.FromUint(uint64(guess)))), f.FromUint(1<<holderLogRows))
		// The rest of the terminal is 1/(prefix - message(β)).
		message := x.Sub(challenges.Prefix[1], x.Inv(x.Sub(*proof.Terminals[0], lookups)))
		for coordinate := range s.Ext.D {
			var equation []field.Elem
			for _, term := range append(slices.Clip(powers), message) {
				equation = append(equation, field.Parts(&term)[coordinate])
			}
			byGuess[guess] = append(byGuess[guess], equation)
		}
	}
	return byGuess
}

// solve returns a solution, in which the undetermined fields are zero. It returns nil if there is none.
func (e equations) solve(f *field.Field) []field.Elem {
	rows, pivots := e.eliminate(f)
	last := len(pivots)
	if slices.ContainsFunc(rows, func(row []field.Elem) bool { return row[last] != 0 }) {
		return nil
	}
	solution := make([]field.Elem, last)
	for column, pivot := range slices.Backward(pivots) {
		if pivot == nil {
			continue
		}
		rest := pivot[last]
		for k := column + 1; k < last; k++ {
			rest = f.Sub(rest, f.Mul(pivot[k], solution[k]))
		}
		solution[column] = f.Mul(rest, f.Inv(pivot[column]))
	}
	return solution
}

func (e equations) solvable(f *field.Field) bool {
	rows, pivots := e.eliminate(f)
	return !slices.ContainsFunc(rows, func(row []field.Elem) bool { return row[len(pivots)] != 0 })
}

// eliminate returns the equations that have no unknown left, and for each unknown its equation of the echelon form, or nil.
func (e equations) eliminate(f *field.Field) (rows, pivots equations) {
	for _, row := range e {
		rows = append(rows, slices.Clone(row))
	}
	last := len(rows[0]) - 1
	pivots = make(equations, last)
	for column := range last {
		at := slices.IndexFunc(rows, func(row []field.Elem) bool { return row[column] != 0 })
		if at < 0 {
			continue
		}
		pivot := rows[at]
		pivots[column] = pivot
		rows = slices.Delete(rows, at, at+1)
		for _, row := range rows {
			factor := row[column]
			for k := column; k <= last; k++ {
				row[k] = f.Sub(f.Mul(row[k], pivot[column]), f.Mul(pivot[k], factor))
			}
		}
	}
	return rows, pivots
}

// terminals returns the result of readTerminal for each proof.
func (c *rangeCheck) terminals(t *testing.T, proofs [][]byte) (terminals [][256]equations) {
	read := readTerminal[field.E]
	if c.key.Sys.Ext.Wide() {
		read = readTerminal[field.EWide]
	}
	for _, proof := range proofs {
		terminals = append(terminals, read(t, c, proof))
	}
	return terminals
}

// wantNewFields solves each proof for its blinding message under the true guess. With D fields, every guess has some
// solution, so a reader looks for a guess under which a field repeats or is zero.
func (c *rangeCheck) wantNewFields(t *testing.T, terminals [][256]equations) {
	t.Helper()
	seen := map[field.Elem]bool{0: true}
	for proof := range terminals {
		message := terminals[proof][secretByte].solve(c.key.Sys.Ext.Base)
		if message == nil {
			t.Fatalf("no message explains proof %d", proof)
		}
		for k, value := range message {
			if seen[value] {
				t.Fatalf("field %d of the message in proof %d is not new", k, proof)
			}
			seen[value] = true
		}
	}
}

// possibleBytes plays the reader. It returns the guesses for which one blinding message explains two successive proofs.
// If the proofs share no message, it returns those for which each proof has some message that explains it.
func (c *rangeCheck) possibleBytes(terminals [][256]equations) []int {
	f := c.key.Sys.Ext.Base
	var shared, separate []int
	for guess := range 256 {
		explainsEach, explainsTwo := true, false
		for i := range terminals {
			explainsEach = explainsEach && terminals[i][guess].solvable(f)
			explainsTwo = explainsTwo || i > 0 && slices.Concat(terminals[i-1][guess], terminals[i][guess]).solvable(f)
		}
		if explainsEach {
			separate = append(separate, guess)
		}
		if explainsTwo {
			shared = append(shared, guess)
		}
	}
	if len(shared) > 0 {
		return shared
	}
	return separate
}

func eachExtension(t *testing.T, test func(t *testing.T, x *field.Ext)) {
	for _, f := range field.Fields {
		for degree := range field.WideDegree + 1 {
			if x := field.ChallengeExt(f, degree); x != nil {
				t.Run(fmt.Sprint(f.Name(), degree), func(t *testing.T) { test(t, x) })
			}
		}
	}
}

func TestReaderOfManyProofsExcludesNoGuess(t *testing.T) {
	eachExtension(t, func(t *testing.T, x *field.Ext) {
		c := newRangeCheck(t, x, x.D)
		if gaps := lookup.Gaps(c.key.Sys.Circuit, x.D); len(gaps) > 0 {
			t.Errorf("the circuit has the gaps %v", gaps)
		}
		want := slices.Clone(c.traces[0].Row(0)[2:])
		slices.Reverse(want) // The last field is the constant coefficient.
		unrenewed := c.terminals(t, c.prove(t, 2, false /* renews */))
		if got := unrenewed[0][secretByte].solve(x.Base); !slices.Equal(got, want) {
			t.Errorf("without the renewal, the reader finds the message %v, want %v", got, want)
		}
		if possible := c.possibleBytes(unrenewed); !slices.Equal(possible, []int{secretByte}) {
			t.Errorf("without the renewal, %d bytes are possible, want only the secret", len(possible))
		}
		for _, columns := range []string{"random", "zero"} {
			if columns == "zero" {
				c.clearBlinding()
			}
			terminals := c.terminals(t, c.prove(t, 16, true /* renews */))
			if possible := c.possibleBytes(terminals); len(possible) != 256 {
				t.Errorf("with %s columns, only the bytes %v are possible", columns, possible)
			}
			c.wantNewFields(t, terminals)
		}
	})
}

// The condition is tight: with one field less, a single proof reveals the byte.
func TestShortBlindingRevealsTheByteAndIsAGap(t *testing.T) {
	eachExtension(t, func(t *testing.T, x *field.Ext) {
		c := newRangeCheck(t, x, x.D-1)
		if possible := c.possibleBytes(c.terminals(t, c.prove(t, 1, true /* renews */))); !slices.Equal(possible, []int{secretByte}) {
			t.Errorf("%d bytes are possible, want only the secret", len(possible))
		}
		repair := fmt.Sprintf(`bus "blinding" from %d to %d`, x.D-1, x.D)
		if x.D == 2 {
			repair = "message of 2 new columns"
		}
		if gaps := lookup.Gaps(c.key.Sys.Circuit, x.D); len(gaps) == 0 || gaps[0].Bus != "byte" || !strings.Contains(gaps[0].Remedy, repair) {
			t.Errorf("the gaps are %v, want the repair %q", gaps, repair)
		}
	})
}
