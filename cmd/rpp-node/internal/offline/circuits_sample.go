package offline

import (
	"fmt"
	"io"
	"os"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// circuitsSampleCmd writes files that stand in for a user's own circuit.
type circuitsSampleCmd struct {
	Name    string `arg:"" help:"Name for the three files, which get the endings .circuit, .statement and .traces. An earlier sample with this name is replaced." type:"path"`
	LogRows int    `name:"log-rows" help:"Base-2 logarithm of the number of rows, from 1 to 22. Default: 10." default:"10"`
	Columns int    `help:"Number of columns, an even number from 2 to 2048. Each pair of columns holds a copy of the sequence. Default: 2." default:"2"`
	Seed    uint64 `help:"First number of the sequence. Default: 1." default:"1"`
	Field   string `help:"Field of the circuit: koalabear or babybear. Default: koalabear." enum:"koalabear,babybear" default:"koalabear"`
	Hiding  bool   `help:"Write a circuit whose proofs hide the witness. It needs --log-rows from 8 to 21."`
	JSON    bool   `help:"Print the names of the files as JSON."`
	overwrite.Flag
}

// maxSampleLogRows is the tallest table whose extension fits the sample's field.
const maxSampleLogRows = 22

// A hiding proof needs enough random rows for its queries, and doubles the height of its table.
const (
	minHidingSampleLogRows = 8
	maxHidingSampleLogRows = maxSampleLogRows - 1
)

// minSecureSampleLogRows is the shortest table whose proof reaches the default floor of 'rpp-node verify'.
const minSecureSampleLogRows = 5

// maxSampleColumns and maxSampleCells keep the sample's trace within 4 GiB.
const (
	maxSampleColumns = 2048
	maxSampleCells   = 1 << 30
)

// DeclareFiles lists the three files that the name stands for. They may replace only the files of an earlier sample.
func (c *circuitsSampleCmd) DeclareFiles(f *overwrite.Files) {
	files := CircuitFilesAt(c.Name)
	f.Inputs, f.Outputs = nil, overwrite.List("<name>", files.Circuit, files.Statement, files.Traces)
	if earlier := files.readSample(); earlier != nil {
		for i, write := range earlier.writers() {
			f.Outputs[i].Kind = overwrite.WrittenBy(write)
		}
	}
}

func (c *circuitsSampleCmd) Help() string {
	return "The sample circuit computes a Fibonacci sequence. Its public values are the first and the last number. Use it to try " +
		"the commands for your own circuit without a Rust program.\n\nExamples:\n  rpp-node circuits sample mine --log-rows 16 --seed 7\n" +
		"  rpp-node circuits sample secret --field babybear --hiding"
}

func (c *circuitsSampleCmd) Run(e *cli.Env) error {
	if c.LogRows < 1 || c.LogRows > maxSampleLogRows {
		return exit.UsageError(fmt.Errorf("--log-rows: %d, but it must be from 1 to %d", c.LogRows, maxSampleLogRows))
	}
	if c.Hiding && (c.LogRows < minHidingSampleLogRows || c.LogRows > maxHidingSampleLogRows) {
		return exit.UsageError(fmt.Errorf("--log-rows: %d, but with --hiding it must be from %d to %d", c.LogRows, minHidingSampleLogRows, maxHidingSampleLogRows))
	}
	if most := min(maxSampleColumns, maxSampleCells>>c.LogRows); c.Columns < 2 || c.Columns > most || c.Columns%2 != 0 {
		return exit.UsageError(fmt.Errorf("--columns: %d, but with 2^%d rows it must be an even number from 2 to %d", c.Columns, c.LogRows, most))
	}
	s, err := sampleSystem(field.ByName(c.Field), c.Columns, c.Hiding)
	if err != nil {
		return err
	}
	f := CircuitFilesAt(c.Name)
	if err := f.write(&sample{s, c.LogRows, s.Ext.Base.FromUint(c.Seed)}); err != nil {
		return err
	}
	if c.LogRows < minSecureSampleLogRows {
		_ = output.Line(e.Err, 0, "warning: with --log-rows below %d, a proof has fewer than %d proven bits of security, so 'rpp-node verify' needs a lower --security-floor",
			minSecureSampleLogRows, int(soundness.DefaultFloor))
	}
	if c.JSON {
		return output.WriteJSON(e.Out, map[string]string{"circuit": f.Circuit, "statement": f.Statement, "traces": f.Traces})
	}
	return output.Line(e.Out, 0, "wrote %s, %s and %s: a Fibonacci sequence in 2^%d rows", f.Circuit, f.Statement, f.Traces, c.LogRows)
}

// WriteSample writes the files of a proof that a Fibonacci sequence, which begins with the seed and 1,
// ends with a stated number. Each pair of columns has a copy of the sequence. The definition is the same for every seed and height.
func (f CircuitFiles) WriteSample(logRows, columns int, seed uint64) error {
	s, err := sampleSystem(field.KoalaBear, columns, false)
	if err != nil {
		return err
	}
	return f.write(&sample{s, logRows, s.Ext.Base.FromUint(seed)})
}

// sample determines the three files of a sample.
type sample struct {
	system  *system.System // from sampleSystem
	logRows int
	first   field.Elem
}

func (f CircuitFiles) write(s *sample) error {
	write := s.writers()
	if err := fileio.WriteStream(f.Circuit, write[0]); err != nil {
		return err
	}
	if err := fileio.WriteStream(f.Statement, write[1]); err != nil {
		return err
	}
	// A program that writes its own witness into this file keeps the mode.
	return fileio.WritePrivateStream(f.Traces, write[2])
}

// writers returns the functions that write the circuit, the statement and the traces.
func (s *sample) writers() [3]func(io.Writer) error {
	return [3]func(io.Writer) error{s.writeCircuit, s.writeStatement, s.writeTraces}
}

func (s *sample) writeCircuit(w io.Writer) error {
	_, err := w.Write(definition.Encode(s.system))
	return err
}

func (s *sample) writeStatement(w io.Writer) error {
	var last field.Elem
	for _, last = range s.rows {
	}
	_, err := w.Write(definition.EncodeStatement(&verifier.Statement{LogHeights: []int{s.logRows}, Publics: [][]field.Elem{{s.first, last}}}))
	return err
}

func (s *sample) writeTraces(w io.Writer) error {
	columns := s.system.Circuit.Tables[0].Width
	trace := matrix.Matrix{Values: make([]field.Elem, 0, columns<<s.logRows), Width: columns}
	for a, b := range s.rows {
		for range columns / 2 {
			trace.Values = append(trace.Values, a, b)
		}
	}
	return definition.WriteTraces(w, []matrix.Matrix{trace})
}

// rows yields the two numbers of each row.
func (s *sample) rows(yield func(a, b field.Elem) bool) {
	base := s.system.Ext.Base
	a, b := s.first, base.FromUint(1)
	for row := 0; row < 1<<s.logRows && yield(a, b); row++ {
		a, b = b, base.Add(a, b)
	}
}

// readSample returns the sample that the existing circuit and statement would belong to, or nil if there is none.
func (f CircuitFiles) readSample() *sample {
	found, err := definition.Decode(readSmallFile(f.Circuit))
	if err != nil || len(found.Circuit.Tables) != 1 {
		return nil
	}
	columns := found.Circuit.Tables[0].Width
	if columns < 2 || columns > maxSampleColumns || columns%2 != 0 {
		return nil
	}
	s, err := sampleSystem(found.Ext.Base, columns, found.Protocol().Hiding != system.Hiding{})
	if err != nil {
		return nil
	}
	st, err := definition.DecodeStatement(readSmallFile(f.Statement), s)
	if err != nil || st.LogHeights[0] > maxSampleLogRows || columns<<st.LogHeights[0] > maxSampleCells {
		return &sample{system: s} // The circuit can still be recognised.
	}
	return &sample{s, st.LogHeights[0], st.Publics[0][0]}
}

// readSmallFile returns nothing unless the path is a regular file that is small enough for a sample's circuit.
func readSmallFile(path string) []byte {
	const maxBytes = 4 << 20
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	b, _ := fileio.Read(path, maxBytes)
	return b
}

// sampleSystem has parameters that pass the default floors of a cluster and of 'rpp-node verify', from minSecureSampleLogRows on.
func sampleSystem(base *field.Field, columns int, hiding bool) (*system.System, error) {
	b := air.NewBuilder(base, "fibonacci", columns, 2)
	for left := 0; left < columns; left += 2 {
		right := left + 1
		b.When(b.First(), func() {
			b.AssertEqual(b.Main(left), b.Public(0))
			b.AssertEqual(b.Main(right), b.Const(1))
		})
		b.When(b.Transition(), func() {
			b.AssertEqual(b.Next(left), b.Main(right))
			b.AssertEqual(b.Next(right), b.Main(left).Add(b.Main(right)))
		})
		b.When(b.Last(), func() { b.AssertEqual(b.Main(right), b.Public(1)) })
	}
	params := fri.Params{LogBlowup: 2, MaxLogArity: 2, NumQueries: 100, QueryPoWBits: 8}
	protocol := system.DefaultProtocol(merkle.Poseidon2, params)
	protocol.Format, protocol.Kind = system.Format08, system.Uni
	if hiding {
		protocol.Hiding = system.Hiding{RandomCodewords: 5, Salt: 8, FoldSalt: 8}
	}
	packed := lookup.Pack(&air.Circuit{Field: base, Tables: []air.Table{b.Table()}}, []lookup.Rules{{Hiding: hiding}})
	return system.NewCustom(packed, field.ChallengeExt(base, 5), merkle.Poseidon2, params, protocol)
}
