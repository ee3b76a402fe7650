package custom

import (
	"io"
	"math/bits"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/registered"
)

// circuit implements Circuit.
type circuit struct{ s *system.System }

func (c circuit) Scheme() Scheme {
	s, p := c.s, c.s.Protocol()
	return Scheme{
		Format: p.Format, Kind: p.Kind, Field: s.Ext.Base.Name(), Degree: s.Ext.D,
		ElementBytes: field.WordBytes, ElementBits: bits.Len64(uint64(s.Ext.Base.Modulus())),
		Hash: s.Hash, Challenger: p.Challenger, OwnConstants: p.Permutations != nil, FRI: s.FRI, FoldCapHeight: p.FoldCapHeight,
		LookupPoWBits: p.LookupPoWBits, OODPoWBits: p.OODPoWBits, BatchPoWBits: p.BatchPoWBits, Hiding: s.Hiding(),
	}
}

func (c circuit) Tables() []Table {
	tables := make([]Table, len(c.s.Circuit.Tables))
	for i := range tables {
		t := &c.s.Circuit.Tables[i]
		tables[i] = Table{
			Name: t.Name, Width: t.Width, PrepWidth: t.PrepWidth, Periodic: t.Periodic, Publics: t.Publics, Constraints: len(t.Constraints),
			Chunks: 1 << c.s.Layout.Tables[i].LogChunks, PrepLogHeight: t.PrepLogHeight,
			MaxLogHeight: system.MaxLogRows(c.s.Ext.Base) - c.s.LogExtension(i),
		}
		if c.s.Hides() {
			tables[i].LeastHidingRows = c.s.LeastHidingRows(i)
		}
	}
	return tables
}

func (c circuit) Degrees(table int) (degree int, lookups []Lookup) {
	t, kinds := &c.s.Circuit.Tables[table], [...]string{air.Local: "local", air.Global: "global", air.Exclusive: "exclusive"}
	for k, l := range t.Lookups {
		lookups = append(lookups, Lookup{Kind: kinds[l.Kind], Bus: l.Bus, Messages: len(l.Tuples), Degree: c.s.Layout.Tables[table].Columns[k].Degree})
	}
	return t.BaseDegree(t.Degrees(c.s.Circuit.Field)), lookups
}

func (c circuit) Needs() capability.Set { return capability.Needs(c.s) }

func (c circuit) SharesBus() bool { return lookup.SharesBus(c.s.Circuit) }

func (c circuit) Accept(names weakness.Set) { c.s.Accepted |= names }

func (c circuit) Warning(logHeights []int) string { return key.Warning(c.s, logHeights) }

func (c circuit) Weaknesses(logHeights []int, among weakness.Set) weakness.List {
	return key.Weaknesses(c.s, &verifier.Statement{LogHeights: logHeights}, among)
}

func (c circuit) Body() []byte          { return definition.EncodeBody(c.s) }
func (c circuit) Fingerprint() [32]byte { return definition.Fingerprint(c.s) }
func (c circuit) ValuesBytes() int64    { return definition.ValuesBytes(c.s) }
func (c circuit) LacksValues() bool     { return c.s.HasPreprocessed() && !definition.HasValues(c.s) }
func (c circuit) LacksCommitment() bool { return c.s.HasPreprocessed() && len(c.s.PrepCap) == 0 }
func (c circuit) Values() []byte        { return definition.EncodeValues(c.s) }

func (c circuit) ReadValues(src io.Reader, size int64) error {
	return definition.ReadValues(src, size, c.s)
}

func (c circuit) CommitValues(cpu *CPU, memoryLimit int64) error {
	return registered.CommitValues(c.s, ownCPU(cpu), memoryLimit)
}

func (c circuit) ClusterPlans(logHeights []int, r registered.Record) []engine.ClusterPlan {
	return registered.Plans(c.s, logHeights, r)
}

func (c circuit) StatementSize(file io.ReaderAt) (int64, error) {
	return definition.StatementSize(file, c.s)
}

func (c circuit) ReadStatement(file io.ReaderAt, size int64) (Statement, error) {
	st, err := definition.ReadStatement(file, size, c.s)
	if err != nil {
		return nil, err
	}
	return &statement{c.s, st}, nil
}

func (c circuit) ZeroStatement(logHeights []int) (Statement, error) {
	if err := definition.CheckHeights(c.s, logHeights); err != nil {
		return nil, err
	}
	st := &verifier.Statement{LogHeights: logHeights, Periodic: definition.FixedPeriodic(c.s.Circuit)}
	for i := range c.s.Circuit.Tables {
		t := &c.s.Circuit.Tables[i]
		st.Publics = append(st.Publics, make([]field.Elem, t.Publics))
		for k, column := range st.Periodic[i] {
			if column == nil {
				st.Periodic[i][k] = []field.Elem{0}
			}
		}
	}
	if err := c.s.CheckPeriodic(st.Periodic, logHeights); err != nil {
		return nil, err
	}
	return &statement{c.s, st}, nil
}
