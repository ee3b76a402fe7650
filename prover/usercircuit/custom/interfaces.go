//width:any

package custom

import (
	"io"
	"time"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/lint"
	"rpp-node/prover/usercircuit/registered"
)

// Reader reads the definitions of one instance.
type Reader interface {
	// Size, BodySize, Read and DecodeBody are the functions of package definition.
	Size(file io.ReaderAt) (int64, error)
	BodySize(file io.ReaderAt) (int64, error)
	Read(file io.ReaderAt, size int64) (Circuit, error)
	DecodeBody(body []byte) (Circuit, error)
	// Open, Split and Load are the functions of package registered.
	Open(body []byte) (Circuit, error)
	Split(file []byte) (body, values []byte, err error)
	Load(body []byte, values engine.KeyValues, kind engine.KeyKind, cpu *CPU, checkMemory func(bytes int64) error,
		progress func(done, begun float64),
	) (JobKey, error)
}

// Circuit is a decoded definition. Only Accept, ReadValues, CommitValues and the building of a key change it.
type Circuit interface {
	Description
	Contents
	Jobs

	// Accept adds to system.System.Accepted. Call it before reading a statement, and before sharing the circuit.
	Accept(weakness.Set)

	// StatementSize and ReadStatement are the functions of package definition.
	StatementSize(file io.ReaderAt) (int64, error)
	ReadStatement(file io.ReaderAt, size int64) (Statement, error)
	// ZeroStatement returns a statement whose values are zero or fixed by the definition, unless the heights allow no proof.
	ZeroStatement(logHeights []int) (Statement, error)

	// KeyMemory predicts the memory of the key that NewKey makes.
	KeyMemory(kind engine.KeyKind, workers int) engine.KeyMemory
	// NewKey is engine.BuildKey.
	NewKey(kind engine.KeyKind, cpu *CPU) (Key, error)
	// ExportKey is NewKey for an ordinary or compact key of a circuit that does not hide. It passes the LDEs and the Merkle
	// tree to write, as engine.KeyExchange describes, and also returns the commitment as a definition encodes it.
	ExportKey(kind engine.KeyKind, cpu *CPU, write func(part int, offset int64, data []byte)) (Key, []byte, error)
	// ExportCommitment is engine.KeyPlan.ExportCommitment.
	ExportCommitment(cpu *CPU, auditor engine.Auditor) error
	// ExportMemory is engine.KeyPlan.ExportMemory.
	ExportMemory(workers int) engine.KeyMemory
	// ImportKey is NewKey for an ordinary or compact key, if the caller has the level of the Merkle tree with
	// ImportedNodes nodes (see engine.KeyExchange).
	ImportKey(kind engine.KeyKind, cpu *CPU, nodes []merkle.Digest) (Key, error)
	ImportedNodes() int
}

// Description is what a definition says about a circuit.
type Description interface {
	Scheme() Scheme
	Tables() []Table
	// Degrees returns the degree of a table's own constraints, and describes its lookup columns.
	Degrees(table int) (int, []Lookup)
	Needs() capability.Set
	// SharesBus is lookup.SharesBus.
	SharesBus() bool
	// Warning and Weaknesses are the functions of package key. logHeights is nil, or has a height for each table.
	Warning(logHeights []int) string
	Weaknesses(logHeights []int, among weakness.Set) weakness.List
	// Findings is lint.Check.
	Findings(Knowledge) lint.Report
}

// Knowledge is what the check of a circuit can use besides the definition. Each part may be missing.
type Knowledge struct {
	lint.Author
	Statement  Statement // for its periodic values
	LogHeights []int
	Values     []byte // the preprocessed values of a circuit that has been read without them
}

// Contents are the parts of a definition file.
type Contents interface {
	Body() []byte
	Fingerprint() [32]byte
	// ValuesBytes is the size of the preprocessed values, and 0 if there are no preprocessed columns.
	ValuesBytes() int64
	// LacksValues and LacksCommitment are false if there are no preprocessed columns.
	LacksValues() bool
	LacksCommitment() bool
	Values() []byte
	ReadValues(src io.Reader, size int64) error
	// CommitValues is registered.CommitValues.
	CommitValues(cpu *CPU, memoryLimit int64) error
}

// Jobs has the functions of package registered for one circuit.
type Jobs interface {
	WitnessPieces(statementFile, tracesFile []byte, seed *Seed) ([][]byte, error)
	Prepare(tenant string, witness []byte) (*spec.Spec, registered.Job, error)
	PrepareAttached(tenant string, statementFile []byte, witnessDigest [32]byte) (*spec.Spec, registered.Job, error)
	PrepareStored(tenant string, statementFile []byte, witnessDigest [32]byte) (*spec.Spec, registered.Job, error)
	Estimate(statementFile []byte) (registered.Job, error)
	Verify(sp *spec.Spec, file []byte) error
	// ClusterPlans is registered.Plans.
	ClusterPlans(logHeights []int, r registered.Record) []engine.ClusterPlan
}

// Statement is a statement that fits its circuit. It keeps that circuit in memory.
type Statement interface {
	LogHeights() []int
	Encode() []byte
	Values() StatementValues

	// Soundness is key.Analyse.
	Soundness() (soundness.Report, error)
	// Weaknesses and CheckFloor are the functions of package key.
	Weaknesses(among weakness.Set) weakness.List
	CheckFloor(floor float64) error
	// Claim is registered.NewClaim.
	Claim(floor float64) (Claim, error)
	// Convert06 returns a proof in the encoding of Plonky3 0.6.
	Convert06(proof []byte) ([]byte, error)

	// Plans is engine.Dimensions.Plans for a proof on this machine, by so many threads and with one of these kinds of key.
	Plans(workers int, keys engine.KeyKind, want engine.Mode) engine.ProvingPlans
	// ProofBytes estimates the size of a proof, and ProofTime estimates its time from a trial proof.
	ProofBytes() int64
	ProofTime(cpu *CPU, now func() time.Time) (time.Duration, error)

	// TracesSize is definition.TracesSize. CheckTraces and ReadTraces are TraceFile.CheckHeader and TraceFile.Read.
	TracesSize(file io.ReaderAt) (int64, error)
	CheckTraces(file TraceFile) error
	ReadTraces(file TraceFile, cpu *CPU) (Traces, error)
	// OpenTraces returns traces that each attempt reads from the file, so that Key.Prove can also search them for a broken row.
	// contents is engine.FileTraces.Bytes, and may be nil.
	OpenTraces(file TraceFile, contents []byte, cpu *CPU) Traces
	// CommitEarly is for the statement of an outline. It reads the traces and calls engine.CommitEarly.
	CommitEarly(file TraceFile, hasLookups bool, cpu *CPU) (Early, error)
	// TracesOf returns the traces of an early commitment for Key.Prove, unless the commitment does not fit this statement.
	TracesOf(e Early) (_ Traces, fits bool)
}

// Early is a *engine.EarlyCommitment.
type Early interface{ Release() }

// Traces are the tables of one statement. One call of Key.Prove or Key.Diagnose uses them up.
type Traces any

// Claim is a registered.Claim.
type Claim interface {
	Soundness() soundness.Report
	Verify(proof []byte, o ClaimOptions) (size int, err error)
}

// Key proves statements on this machine. It is safe for concurrent use.
type Key interface {
	Circuit() Circuit
	// CheckValues is engine.Key.CheckValues.
	CheckValues(cpu *CPU) error
	// Prove is engine.Job.Prove for a plan with the key's kind. The caller has reserved memory for the plan.
	Prove(p engine.ProvingPlan, t Traces, seed *Seed, o engine.Options) ([]byte, error)
	// Diagnose is engine.Diagnose. It then refuses a bus that the circuit or the traces do not blind, unless that is accepted.
	Diagnose(t Traces, cpu *CPU, accepted weakness.Set, stop func() error) error
	Release()
}

// JobKey is a registered.Key.
type JobKey interface {
	Make(sp *spec.Spec, witness registered.Witness, o engine.Options) (*engine.Made, error)
	Help(stream io.ReadWriteCloser, sp *spec.Spec, witness registered.Witness, o engine.Options) error
	LoadArriving(sp *spec.Spec, witness []byte, rank int, a engine.Arrival, o engine.Options) error
	PeakBytes(witness []byte, workers int) int64
	Bytes() int64
	Hides() bool
	Release()
}

// Both instances take these types of the 31-bit instance.
type (
	CPU          = device.CPU
	ClaimOptions = registered.ClaimOptions
	TraceFile    = definition.TraceFile
	Seed         = [mask.SeedBytes]byte
)
