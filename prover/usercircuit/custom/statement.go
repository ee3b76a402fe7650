package custom

import (
	"io"
	"time"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/format06"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/key"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/custom/internal/estimate"
	"rpp-node/prover/usercircuit/registered"
)

// statement implements Statement.
type statement struct {
	s  *system.System
	st *verifier.Statement
}

func (t *statement) LogHeights() []int { return t.st.LogHeights }
func (t *statement) Encode() []byte    { return definition.EncodeStatement(t.st) }

func (t *statement) Soundness() (soundness.Report, error) { return key.Analyse(t.s, t.st.LogHeights) }

func (t *statement) Weaknesses(among weakness.Set) weakness.List {
	return key.Weaknesses(t.s, t.st, among)
}

func (t *statement) CheckFloor(floor float64) error {
	return key.CheckFloor(t.s, t.st.LogHeights, floor)
}

func (t *statement) Claim(floor float64) (Claim, error) {
	c, err := registered.NewClaim(t.s, t.st, floor)
	if err != nil {
		return nil, err
	}
	return claim{c}, nil
}

func (t *statement) Convert06(proof []byte) ([]byte, error) {
	return format06.Convert(t.s, t.st, proof)
}

func (t *statement) Plans(workers int, keys engine.KeyKind, want engine.Mode) engine.ProvingPlans {
	return engine.Dimensions{Sys: t.s, Statement: t.st, Workers: workers, Keys: keys}.Plans(want)
}

func (t *statement) ProofBytes() int64 { return estimate.ProofBytes(t.s, t.st.LogHeights) }

func (t *statement) ProofTime(cpu *CPU, now func() time.Time) (time.Duration, error) {
	return estimate.ProofTime(t.s, t.st.LogHeights, ownCPU(cpu), now)
}

func (t *statement) TracesSize(file io.ReaderAt) (int64, error) {
	return definition.TracesSize(file, t.s, t.st.LogHeights)
}

func (t *statement) CheckTraces(file TraceFile) error {
	return definition.TraceFile(file).CheckHeader(t.s, t.st.LogHeights)
}

func (t *statement) ReadTraces(file TraceFile, cpu *CPU) (Traces, error) {
	tables, err := definition.TraceFile(file).Read(t.s, t.st.LogHeights, cpu.For)
	if err != nil {
		return nil, err
	}
	return traces{engine.NewOwnedTraces(tables), t.st}, nil
}

func (t *statement) OpenTraces(file TraceFile, contents []byte, cpu *CPU) Traces {
	return traces{engine.FileTraces{Source: definition.TraceFile(file), Sys: t.s, LogHeights: t.st.LogHeights, Each: cpu.For, Bytes: contents}, t.st}
}

func (t *statement) CommitEarly(file TraceFile, hasLookups bool, cpu *CPU) (Early, error) {
	file.NoSpareCapacity = hasLookups
	tables, err := definition.TraceFile(file).Read(t.s, t.st.LogHeights, cpu.For)
	if err != nil {
		return nil, err
	}
	return engine.CommitEarly(t.s, hasLookups, tables, ownCPU(cpu)), nil
}

func (t *statement) TracesOf(e Early) (_ Traces, fits bool) {
	early, sameField := e.(*engine.EarlyCommitment)
	if !sameField || !early.Matches(t.s, t.st.LogHeights) {
		return nil, false
	}
	return traces{early, t.st}, true
}

// traces is the type of Traces.
type traces struct {
	engine.Traces
	st *verifier.Statement
}

// claim implements Claim.
type claim struct{ c *registered.Claim }

func (c claim) Soundness() soundness.Report { return c.c.Soundness }

func (c claim) Verify(proof []byte, o ClaimOptions) (int, error) {
	return c.c.Verify(proof, registered.ClaimOptions{
		ProofName: o.ProofName, DefinitionName: o.DefinitionName, StatementName: o.StatementName,
		Device: device.NewCPU(o.Device.Workers()), MemoryLimit: o.MemoryLimit, Begin: o.Begin,
	})
}
