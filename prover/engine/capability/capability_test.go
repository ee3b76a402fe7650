package capability

import (
	"errors"
	"math/bits"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
)

func plain(t *testing.T) *system.System {
	b := air.NewBuilder(field.BabyBear, "bits", 2, 0)
	b.AssertBool(b.Main(0))
	c := lookup.Pack(&air.Circuit{Field: field.BabyBear, Tables: []air.Table{b.Table()}}, []lookup.Rules{{}})
	params := fri.Params{LogBlowup: 1, MaxLogArity: MaxLogArity, NumQueries: MaxQueries}
	s, err := system.NewCustom(c, field.BabyBear5, merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// The needs are numbers here, because the log of a cluster records them.
func TestNeeds(t *testing.T) {
	type S = *system.System
	table := func(s S) *air.Table { return &s.Circuit.Tables[0] }
	hide := func(format system.Format, salt, foldSalt int) func(S) {
		return func(s S) {
			s.Custom.Format, s.Custom.Hiding = format, system.Hiding{RandomCodewords: 5, Salt: salt, FoldSalt: foldSalt}
		}
	}
	for name, c := range map[string]struct {
		change func(S)
		needs  Set
		lacks  string // on a GPU
	}{
		"built in":          {func(s S) { s.Custom = nil }, 0, ""},
		"poseidon2":         {func(s S) { s.Hash = merkle.Poseidon2 }, 0x1, ""},
		"widest":            {func(s S) { table(s).Width = MaxColumns }, 0x2, ""},
		"width 16":          {func(s S) { s.Hash = merkle.Poseidon2W16 }, 0x4, ""},
		"bytes":             {func(s S) { s.Hash = merkle.KeccakBytes }, 0x8, ""},
		"sha256":            {func(s S) { s.Hash = merkle.SHA256 }, 0x1000, ""},
		"blake3":            {func(s S) { s.Hash = merkle.BLAKE3 }, 0x2000, ""},
		"sha256 transcript": {func(s S) { s.Custom.Challenger = challenger.SHA256 }, 0x1002, ""},
		"blake3 transcript": {func(s S) { s.Custom.Challenger = challenger.BLAKE3 }, 0x2002, ""},
		"constants":         {func(s S) { s.Hash, s.Custom.Permutations = merkle.Poseidon2, new(system.Permutations) }, 0x11, ""},
		"periodic":          {func(s S) { table(s).Periodic = 1 }, 0x22, ""},
		"hiding":            {hide(system.Format08, 4, 8), 0x42, ""},
		"short salts":       {hide(system.Format08, 3, 0), 0x442, ""},
		"long salts":        {hide(system.Format08, 4, 9), 0x442, ""},
		"hiding in 0.7":     {hide(system.Format07, 0, 0), 0x842, ""},
		"degree 8":          {func(s S) { s.Ext = field.BabyBear8 }, 0x82, ""},
		"chunks":            {func(s S) { s.Layout.Tables[0].LogChunks = 2 }, 0x102, ""},
		"columns":           {func(s S) { table(s).Width = MaxColumns + 1 }, 0x202, "limits"},
		"salts":             {func(s S) { table(s).Width, s.Custom.Format, s.Custom.Hiding.Salt = MaxColumns, system.Format08, 4 }, 0x242, "limits"},
		"many periodic":     {func(s S) { table(s).Periodic = MaxColumns + 1 }, 0x222, "limits"},
		"operations":        {func(s S) { table(s).Constraints = slices.Repeat(table(s).Constraints, MaxOperations) }, 0x202, "limits"},
		"queries":           {func(s S) { s.FRI.NumQueries++ }, 0x202, "limits"},
		"arity":             {func(s S) { s.FRI.MaxLogArity++ }, 0x202, "limits"},
		"no blow-up":        {func(s S) { s.FRI.LogBlowup = 0 }, 0x202, "limits"},
	} {
		s := plain(t)
		if c.change(s); Needs(s) != c.needs {
			t.Errorf("%s: needs %#x, want %#x", name, Needs(s), c.needs)
		}
		if err := GPU.Check(Needs(s)); errors.Is(err, ErrUnsupported) != (c.lacks != "") || err != nil && !strings.Contains(err.Error(), c.lacks) {
			t.Errorf("%s on a GPU: %v", name, err)
		}
		if err := CPU.Check(Needs(s)); err != nil {
			t.Errorf("%s on a CPU: %v", name, err)
		}
		if err := Set(0).Check(Needs(s)); (err == nil) != (s.Custom == nil) {
			t.Errorf("%s on a device that announces nothing: %v", name, err)
		}
	}
	if len(names) != bits.Len64(uint64(CPU&^laterFormats)) {
		t.Errorf("%d names for the features %#x", len(names), CPU)
	}
}

// Without a feature and a log version, a cluster would give a circuit in a new format to nodes that cannot read it.
func TestLaterFormatsWaitForUpgradedNodes(t *testing.T) {
	for format := range uint8(formats.Count) {
		s := plain(t)
		s.Custom.Format = system.Format(format)
		needs, row := Needs(s), formats.Of(format)
		later := format >= originalFormats
		if later != (needs&^Original != 0) || later != (needs.FormatLogVersion() != 0) || needs.FormatLogVersion() != row.LogVersion {
			t.Errorf("format %s needs %#x and log version %d", row.Name, needs, needs.FormatLogVersion())
		}
		if err := CPU.Check(needs); err != nil {
			t.Errorf("format %s: %v", row.Name, err)
		}
	}
}

func TestFeaturesOfNewerReleasesHaveNames(t *testing.T) {
	for bit := range 64 {
		if (Set(1) << bit).First() == "" {
			t.Errorf("bit %d has no name", bit)
		}
	}
}
