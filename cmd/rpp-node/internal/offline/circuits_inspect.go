package offline

import (
	"errors"
	"fmt"
	"time"

	"github.com/alecthomas/kong"
	"github.com/zeebo/blake3"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/findings"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/largecircuit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/lint"
)

// circuitsInspectCmd describes a user's own circuit.
type circuitsInspectCmd struct {
	Circuit   string `arg:"" help:"Circuit definition file, such as the file that the Rust crate writes when RPP_DUMP is set. Or a NAME, which stands for NAME.circuit and, if it exists, NAME.statement." type:"path"`
	Statement string `help:"Statement file to show, which also gives the heights of the tables. Default: the heights come from --log-rows." type:"path" xor:"heights"`
	LogRows   *int   `name:"log-rows" placeholder:"16" help:"Without --statement: base-2 logarithm of the number of rows in every table that has no preprocessed columns. Default: 16." xor:"heights"`
	Threads   int    `help:"Number of threads for which to estimate time and memory. Default: 0, which means all CPU cores." default:"0"`
	JSON      bool   `help:"Print the result as JSON."`

	findings.Flags `embed:""`
}

func (c *circuitsInspectCmd) Help() string {
	return "The command estimates the proving time by proving the circuit with short tables of zeros on this " +
		"machine. It also lists the weaknesses and the likely mistakes of the circuit, which change the exit code only with --check.\n\nExamples:\n  rpp-node circuits inspect mine\n  rpp-node " +
		"circuits inspect mine.circuit --log-rows 20 --json\n  rpp-node circuits inspect mine --check --allow unread-public:0:2"
}

// ExpandArgument sets the files that a NAME stands for.
func (c *circuitsInspectCmd) ExpandArgument(ctx *kong.Context) error {
	name := ResolveName(c.Circuit)
	c.Circuit = name.Definition(ctx.Stderr)
	if c.Circuit != name.Argument && c.LogRows == nil && cli.NamesFile(name.Statement) {
		cli.DefaultFlag(ctx, "statement", name.Statement)
	}
	return nil
}

// defaultLogRows is the height that is assumed without a statement.
const defaultLogRows = 16

// Outline is what a definition says about a circuit.
type Outline struct {
	Format       string           `json:"format"`
	Kind         string           `json:"kind"`
	Field        string           `json:"field"`
	Degree       int              `json:"extension_degree"`
	Hash         string           `json:"hash"`
	Challenger   string           `json:"challenger"`
	OwnConstants bool             `json:"own_round_constants"`
	HashWarning  string           `json:"hash_warning,omitempty"`
	Warning      string           `json:"security_warning,omitempty"` // the flaws that leave the circuit without proven bits at every height
	FRI          map[string]int   `json:"fri"`
	PoWBits      map[string]int   `json:"pow_bits"`
	Hiding       *hidingResult    `json:"hiding,omitempty"`
	Tables       []inspectedTable `json:"tables"`
}

// inspection is what the command prints.
type inspection struct {
	Outline
	*custom.StatementValues // absent without --statement

	// AssumedTables lists the tables whose heights come neither from the definition nor from a flag. The security
	// and all estimates depend on the heights.
	AssumedTables []int `json:"assumed_height_tables,omitempty"`

	Fingerprint   string           `json:"fingerprint,omitempty"` // absent if it cannot be computed
	Soundness     soundness.Report `json:"soundness"`
	Device        string           `json:"device"`
	Threads       int              `json:"threads"`
	ExpectedMS    float64          `json:"expected_ms,omitempty"` // absent if the trial proof failed
	ExpectedBytes int64            `json:"expected_memory_bytes"`
	FrugalBytes   int64            `json:"frugal_memory_bytes"`
	ProofBytes    int64            `json:"expected_proof_bytes"`
	Cluster       inspectedCluster `json:"cluster"`
	Split         *inspectedSplit  `json:"split,omitempty"`  // absent if a cluster would not split the proof
	Caller        inspectedCaller  `json:"caller,omitempty"` // absent if a cluster would refuse the job
	Warnings      []string         `json:"warnings"`

	lint.Report
}

type inspectedTable struct {
	Name         string            `json:"name"`
	LogHeight    *int              `json:"log_height,omitempty"` // absent if each statement chooses it
	Columns      int               `json:"columns"`
	Preprocessed int               `json:"preprocessed_columns"`
	Periodic     int               `json:"periodic_columns"`
	Publics      int               `json:"public_values"`
	Constraints  int               `json:"constraints"`
	Degree       int               `json:"degree"`
	Chunks       int               `json:"quotient_chunks"`
	Lookups      []inspectedLookup `json:"lookups"`
}

// inspectedLookup sums up the lookup columns of one kind on one bus.
type inspectedLookup struct {
	Kind     string `json:"kind"`
	Bus      string `json:"bus,omitempty"`
	Columns  int    `json:"columns"`
	Messages int    `json:"messages"`
	Degree   int    `json:"degree"`
}

func (c *circuitsInspectCmd) Run(e *cli.Env) error {
	dev, err := cli.CPU(c.Threads)
	if err != nil {
		return err
	}
	s, largeValues, err := ReadBody(c.Circuit)
	if err != nil {
		return c.Refuse(e.Out, err, c.JSON)
	}
	s.Accept(weakness.Masks) // They are findings.
	st, err := c.statement(s)
	if err != nil {
		return c.Refuse(e.Out, err, c.JSON)
	}
	report, err := c.Find(s, st, c.knowledge(s, st, largeValues))
	if err != nil {
		return err
	}
	if c.Checks() {
		return findings.Judge(e.Out, report, c.JSON)
	}
	r := inspect(s, st)
	r.Report = report
	if s.LacksValues() && largeValues == nil {
		r.Warnings = append(r.Warnings, "The definition lacks its preprocessed values, so it can be used only for verification.")
	}
	r.AssumedTables = c.assumedTables(s)
	if r.Soundness, err = st.Soundness(); err != nil {
		return err
	}
	r.Device, r.Threads = dev.Name(), dev.Workers()
	r.ExpectedBytes, r.FrugalBytes = expectedMemory(st, dev.Workers())
	r.Cluster, r.Split = inspectCluster(s, st, dev.Workers())
	r.ProofBytes = st.ProofBytes()
	if took, err := st.ProofTime(dev, time.Now); err != nil {
		r.Warnings = append(r.Warnings, fmt.Sprintf("The time cannot be estimated: %v.", err))
	} else {
		r.ExpectedMS = float64(took.Microseconds()) / 1000
	}
	r.Caller = inspectCaller(s, st, r)
	if r.Fingerprint, err = fingerprintOf(s, largeValues, dev); err != nil {
		r.Warnings = append(r.Warnings, fmt.Sprintf("The fingerprint cannot be computed: %v.", err))
	}
	if c.Statement != "" {
		r.StatementValues = new(st.Values())
	}
	if c.JSON {
		return output.WriteJSON(e.Out, r)
	}
	return r.print(e, s)
}

// expectedMemory returns what 'prove' needs without a limit, and the least limit that it accepts.
func expectedMemory(st custom.Statement, workers int) (fastest, least int64) {
	plans := st.Plans(workers, engine.AnyKey, engine.Mode{})
	return plans[0].Footprint.Peak, plans.Smallest().Footprint.Peak
}

// fingerprintOf computes the preprocessed commitment if the definition lacks it, because the
// fingerprint covers that commitment.
func fingerprintOf(s custom.Circuit, largeValues []byte, dev *device.CPU) (string, error) {
	if s.LacksCommitment() && largeValues != nil {
		body, _ := largecircuit.RememberedBody(s, largeValues)
		if body == nil {
			return "", errors.New("the definition has no preprocessed commitment, which takes long to compute; 'rpp-node circuits register' computes it")
		}
		return fmt.Sprintf("%x", blake3.Sum256(body)), nil
	}
	if s.LacksCommitment() {
		if err := s.CommitValues(dev, host.AvailableMemory()); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%x", s.Fingerprint()), nil
}

// statement reads the statement, or makes a statement of zeros with the heights that --log-rows and the
// preprocessed columns give.
func (c *circuitsInspectCmd) statement(s custom.Circuit) (custom.Statement, error) {
	if c.Statement != "" {
		return ReadStatement(c.Statement, s)
	}
	var heights []int
	for _, t := range s.Tables() {
		switch {
		case t.PrepWidth > 0:
			heights = append(heights, t.PrepLogHeight)
		case c.LogRows != nil:
			heights = append(heights, *c.LogRows)
		default:
			heights = append(heights, max(0, min(defaultLogRows, t.MaxLogHeight)))
		}
	}
	st, err := s.ZeroStatement(heights)
	if err != nil {
		return nil, fmt.Errorf("%w; pass --statement, or another --log-rows", err)
	}
	return st, nil
}

// knowledge has only those parts of the statement that the user has given.
func (c *circuitsInspectCmd) knowledge(s custom.Circuit, st custom.Statement, largeValues []byte) custom.Knowledge {
	known := custom.Knowledge{Values: largeValues}
	if c.Statement != "" {
		known.Statement = st
	}
	if len(c.assumedTables(s)) == 0 {
		known.LogHeights = st.LogHeights()
	}
	return known
}

func (c *circuitsInspectCmd) assumedTables(s custom.Circuit) (assumed []int) {
	for i, t := range s.Tables() {
		if c.Statement == "" && c.LogRows == nil && t.PrepWidth == 0 {
			assumed = append(assumed, i)
		}
	}
	return assumed
}

func inspect(s custom.Circuit, st custom.Statement) *inspection {
	r := &inspection{Outline: *OutlineOf(s), Warnings: []string{}}
	for i, height := range st.LogHeights() {
		r.Tables[i].LogHeight = &height
	}
	return r
}

// OutlineOf describes a user's own circuit.
func OutlineOf(s custom.Circuit) *Outline {
	p := s.Scheme()
	f := p.FRI
	r := &Outline{
		Format: p.Format.String(), Kind: p.Kind.String(), Field: p.Field, Degree: p.Degree,
		Hash: p.Hash.String(), Challenger: p.Challenger.String(), OwnConstants: p.OwnConstants,
		HashWarning: s.Weaknesses(nil, weakness.Of(weakness.WeakHash)).String(), Warning: s.Warning(nil),
		FRI: map[string]int{
			"log_blowup": f.LogBlowup, "log_final_poly_len": f.LogFinalPolyLen, "max_log_arity": f.MaxLogArity,
			"num_queries": f.NumQueries, "cap_height": f.CapHeight, "fri_cap_height": p.FoldCapHeight,
		},
		PoWBits: map[string]int{"lookup": p.LookupPoWBits, "ood": p.OODPoWBits, "batch": p.BatchPoWBits, "commit": f.CommitPoWBits, "query": f.QueryPoWBits},
		Hiding:  describeHiding(s),
	}
	for i, t := range s.Tables() {
		degree, lookups := s.Degrees(i)
		r.Tables = append(r.Tables, inspectTable(t, degree, lookups))
	}
	return r
}

func inspectTable(t custom.Table, degree int, lookups []custom.Lookup) inspectedTable {
	out := inspectedTable{
		Name: t.Name, Columns: t.Width, Preprocessed: t.PrepWidth, Periodic: t.Periodic, Publics: t.Publics,
		Constraints: t.Constraints, Degree: degree, Chunks: t.Chunks, Lookups: []inspectedLookup{},
	}
	if t.PrepWidth > 0 {
		out.LogHeight = &t.PrepLogHeight
	}
	places := map[[2]string]int{}
	for _, l := range lookups {
		at, ok := places[[2]string{l.Kind, l.Bus}]
		if !ok {
			at, out.Lookups = len(out.Lookups), append(out.Lookups, inspectedLookup{Kind: l.Kind, Bus: l.Bus})
			places[[2]string{l.Kind, l.Bus}] = at
		}
		sum := &out.Lookups[at]
		sum.Columns, sum.Messages, sum.Degree = sum.Columns+1, sum.Messages+l.Messages, max(sum.Degree, l.Degree)
	}
	return out
}
