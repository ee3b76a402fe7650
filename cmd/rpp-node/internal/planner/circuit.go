package planner

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cmd/rpp-node/internal/callercost"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// circuitFlags describe the jobs of a user's own circuit.
type circuitFlags struct {
	Name string `arg:"" optional:"" type:"path" help:"Your own circuit: a NAME, which stands for --circuit NAME.circuit and, without --log-rows, for --statement NAME.statement."`

	Circuit   string `help:"Definition file of your own circuit. Its jobs are the whole load, or are added to the load that --load names." placeholder:"FILE" type:"path"`
	Rate      string `help:"With --circuit: how many jobs arrive, such as 40/m or 0.5/s. Default: 'plan' answers for one proof on an idle cluster; 'simulate' requires a rate." placeholder:"RATE"`
	Statement string `help:"With --circuit: a statement file, which gives the heights of the tables." placeholder:"FILE" type:"path" xor:"heights"`
	LogRows   []int  `name:"log-rows" help:"With --circuit, instead of --statement: base-2 logarithm of the number of rows, either for each table, or one number for all tables without preprocessed columns." placeholder:"N" xor:"heights"`
	Attach    bool   `help:"With --circuit: treat the traces as attached. Default: only traces above 64 MiB and those of hiding circuits are attached."`
}

// filesNamed returns the files that an argument stands for, and reports whether the definition exists. The argument is
// their common name, or any one of the files.
func filesNamed(argument string) (offline.CircuitFiles, bool) {
	files := offline.ResolveName(argument).CircuitFiles
	return files, cli.NamesFile(files.Circuit)
}

// ExpandArgument sets the flags that the argument stands for.
func (f *circuitFlags) ExpandArgument(line *kong.Context) error {
	if f.Name == "" {
		return nil
	}
	files, found := filesNamed(f.Name)
	switch {
	case cli.HasFlag(line, "circuit"):
		return fmt.Errorf("unexpected argument %s: --circuit already names the circuit", plaintext.Quote(f.Name))
	case !found:
		return fmt.Errorf("there is no circuit file %s; check the name, or use --load for a recording or a built-in family", plaintext.Quote(files.Circuit))
	}
	f.Circuit = files.Circuit
	if f.Statement == "" && len(f.LogRows) == 0 && cli.NamesFile(files.Statement) {
		f.Statement = files.Statement
	}
	return nil
}

// readCircuit returns nil without --circuit.
func (f *circuitFlags) readCircuit(line *kong.Context) (*capacity.Circuit, error) {
	if f.Circuit == "" {
		return nil, cli.RefuseFlags(line, "this flag needs --circuit", "rate", "statement", "log-rows", "attach")
	}
	return f.describe()
}

// describe reads the circuit, and computes what one of its jobs costs.
func (f *circuitFlags) describe() (*capacity.Circuit, error) {
	s, _, err := offline.ReadBody(f.Circuit)
	if err != nil {
		return nil, err
	}
	st, err := f.statement(s)
	if err != nil {
		return nil, err
	}
	job, err := s.Estimate(st.Encode())
	if err != nil {
		return nil, fmt.Errorf("a cluster would refuse the job: %w", jobspec.CircuitError(err))
	}
	scheme, plans := s.Scheme(), s.ClusterPlans(st.LogHeights(), job.Record())
	attached := f.Attach || scheme.Hides() || job.WitnessBytes > registered.MaxWitnessBytes
	return &capacity.Circuit{
		Key: strings.Join([]string{spec.Registered, scheme.Field, scheme.Hash.String()}, "/"), LogHeights: st.LogHeights(),
		Label: circuitLabel(filepath.Base(offline.ResolveName(f.Circuit).Stem), slices.Max(st.LogHeights())),
		Cells: job.Cost.Cells, MemoryBytes: uint64(job.Cost.PeakBytes), TraceBytes: job.WitnessBytes,
		ProvenBits: job.Cost.Bits, ConjecturedBits: job.ConjecturedBits, SecurityWarning: job.Soundness.Warning,
		FrugalBytes: uint64(engine.LeastBytes(plans, engine.PlannedWorkers)), SplitProfile: capacity.SplitProfileOf(job.Split), Attached: attached,
		Plans: jobplan.SchedulerPlans(plans), Hides: scheme.Hides(), Caller: new(callercost.Of(s, st, job)),
	}, nil
}

// statement reads the statement file, or makes a statement with the given heights whose values are all zero.
func (f *circuitFlags) statement(s custom.Circuit) (custom.Statement, error) {
	tables := s.Tables()
	switch n := len(f.LogRows); {
	case f.Statement != "":
		return offline.ReadStatement(f.Statement, s)
	case n == 0:
		return nil, exit.UsageError(errors.New("--circuit: pass --statement or --log-rows, because the cost of a job depends on the heights of its tables"))
	case n != 1 && n != len(tables):
		return nil, exit.UsageError(fmt.Errorf("--log-rows: %d numbers, but the number of tables is %d", n, len(tables)))
	}
	var heights []int
	for i := range tables {
		t, height := &tables[i], f.LogRows[i%len(f.LogRows)]
		if t.PrepWidth > 0 && len(f.LogRows) < len(tables) {
			height = t.PrepLogHeight
		}
		heights = append(heights, height)
	}
	st, err := s.ZeroStatement(heights)
	if err != nil {
		return nil, fmt.Errorf("--log-rows: %w", err)
	}
	return st, nil
}

// linkSpeed needs its unit, so that bits are not taken for bytes.
type linkSpeed struct{ bitsPerSecond float64 }

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *linkSpeed) UnmarshalText(b []byte) error {
	text := strings.TrimSpace(string(b))
	if rest, ok := strings.CutSuffix(text, "bps"); ok { // The case matters, because Bps means bytes.
		text = rest + "bit"
	}
	text = strings.TrimSuffix(strings.ToLower(text), "/s")
	for unit, bits := range map[string]float64{"kbit": 1e3, "mbit": 1e6, "gbit": 1e9} {
		digits, found := strings.CutSuffix(text, unit)
		if n, err := strconv.ParseFloat(strings.TrimSpace(digits), 64); found && err == nil && n*bits >= 1e3 && n*bits <= 1e15 {
			l.bitsPerSecond = n * bits
			return nil
		}
	}
	return fmt.Errorf("%s: must be a speed of at least 1kbit/s in kbit/s, Mbit/s or Gbit/s, such as 2.5Gbit/s or 100Mbps", plaintext.Quote(string(b)))
}
