package custom

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/field"
	"rpp-node/prover/format06"
	"rpp-node/prover/internal/estimate"
	"rpp-node/prover/key"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
	"rpp-node/prover/registered"
	"rpp-node/prover/soundness"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// statement implements Statement.
type statement struct {
	s  *system.System
	st *verifier.Statement
}

func (t *statement) LogHeights() []int { return t.st.LogHeights }
func (t *statement) Encode() []byte    { return definition.EncodeStatement(t.st) }

func (t *statement) Values() StatementValues {
	digest := func(part *verifier.Statement) string {
		return fmt.Sprintf("%x", blake3.Sum256(definition.EncodeStatement(part)))
	}
	st, base := t.st, t.s.Ext.Base
	d := StatementValues{LogHeights: slices.Clone(st.LogHeights), Publics: canonical(base, st.Publics...)}
	if slices.ContainsFunc(st.Periodic, func(columns [][]field.Elem) bool { return len(columns) > 0 }) {
		for _, columns := range st.Periodic {
			d.Periodic = append(d.Periodic, canonical(base, columns...))
		}
		tables := len(st.Periodic)
		d.PeriodicDigest = digest(&verifier.Statement{LogHeights: make([]int, tables), Publics: make([][]field.Elem, tables), Periodic: st.Periodic})
	}
	if start := st.Start; len(start.Sponge)+len(start.Input)+len(start.Output) > 0 {
		d.Start = &TranscriptStart{Sponge: canonical(base, start.Sponge)[0], Input: hex.EncodeToString(start.Input), Output: hex.EncodeToString(start.Output)}
		d.StartDigest = digest(&verifier.Statement{Start: start})
	}
	return d
}

func canonical(base *field.Field, lists ...[]field.Elem) [][]uint64 {
	out := make([][]uint64, len(lists))
	for i, list := range lists {
		out[i] = make([]uint64, len(list))
		for k, x := range list {
			out[i][k] = uint64(base.Uint(x))
		}
	}
	return out
}

func (t *statement) Soundness() (soundness.Report, error) { return key.Analyse(t.s, t.st.LogHeights) }

func (t *statement) BelowCap() bool {
	return errors.Is(t.s.CheckHeights(t.st.LogHeights), system.ErrHeights)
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

func (t *statement) Choose(workers int, want driver.Mode, limits ...int64) driver.Choice {
	return driver.Shape{Sys: t.s, Statement: t.st, Workers: workers}.Choose(want, limits...)
}

func (t *statement) ConstantBytes() (n int64) {
	for _, round := range t.s.Rounds(t.st.LogHeights) {
		for _, m := range round.Mats {
			n += ntt.ConstantBytes(m.LogHeight) + ntt.ConstantBytes(m.LogHeight+t.s.FRI.LogBlowup)
		}
	}
	return n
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
	return traces{t.st, tables}, nil
}

// traces is the type of Traces.
type traces struct {
	st     *verifier.Statement
	tables []matrix.Matrix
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
