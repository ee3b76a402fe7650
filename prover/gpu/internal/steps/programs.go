package steps

import (
	"fmt"
	"slices"
	"strconv"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/internal/flat"
)

// module is a file of kernels, or tree.cl with one hash. No kernel is compiled from a user's data, so a circuit cannot make
// a driver compile anything else.
type module string

const (
	moveModule module = "move"
	nttModule  module = "ntt"
	airModule  module = "air"
	friModule  module = "fri"
	maskModule module = "mask"
	// tablesModule serves only the built-in families.
	tablesModule module = "tables"

	keccakModule module = "keccak"
	// keccakBytesModule has no kernel for grinding, because its transcript is that of keccakModule.
	keccakBytesModule module = "keccak_bytes"
	sha256Module      module = "sha256"
	blake3Module      module = "blake3"
	// poseidon2Module has one permutation, with round constants from a buffer. In a 31-bit field, the program without a
	// width has both permutations with their default constants.
	poseidon2Module module = "poseidon2"
)

// program is a module for as much of a field as it depends on.
type program struct {
	module module
	base   *field.Field
	ext    *field.Ext
	width  int // of a permutation
}

// These programs depend only on the size of an element.
var (
	moving      = program{module: moveModule}
	keccakBytes = program{module: keccakBytesModule}
)

func (m module) over(f *field.Field) program { return program{module: m, base: f} }

func (m module) overExt(x *field.Ext) program { return program{module: m, base: x.Base, ext: x} }

func anyPoseidon2(f *field.Field, width int) program {
	return program{module: poseidon2Module, base: f, width: width}
}

// extensionsOf lists the extensions of a field.
func extensionsOf(f *field.Field) (all []*field.Ext) {
	for degree := range field.WideDegree + 1 {
		if x := field.ChallengeExt(f, degree); x != nil {
			all = append(all, x)
		}
	}
	return all
}

// programsOver lists the programs that proofs over a field can need.
func programsOver(f *field.Field) []source.Program {
	all := []source.Program{source.Words{}, moving, keccakBytes}
	for _, m := range slices.Concat([]module{nttModule, maskModule, keccakModule, sha256Module, blake3Module}, builtInModules) {
		all = append(all, m.over(f))
	}
	for _, width := range permutationWidths {
		all = append(all, anyPoseidon2(f, width))
	}
	for _, x := range extensionsOf(f) {
		all = append(all, airModule.overExt(x), friModule.overExt(x))
	}
	return all
}

// Programs lists all programs of this instance, and that of package hardware.
func Programs() (all []source.Program) {
	for _, f := range field.Fields {
		all = append(all, slices.DeleteFunc(programsOver(f), func(p source.Program) bool { return slices.Contains(all, p) })...)
	}
	return all
}

// Name implements source.Program.
func (p program) Name() string {
	name := string(p.module)
	if p.width > 0 {
		name += "_w" + strconv.Itoa(p.width)
	}
	if p.base == nil {
		return fmt.Sprint(name, "_", 8*field.WordBytes)
	}
	name += "_" + p.base.Name()
	if p.ext != nil {
		name += strconv.Itoa(p.ext.D)
	}
	return name
}

// Text implements source.Program.
func (p program) Text() string {
	t := source.NewText(field.ElemWords)
	if p.base != nil {
		addField(t, p.base)
	}
	switch p.module {
	case moveModule:
		t.Define("STRIP", gpusize.Strip)
		t.Include("move.cl")
	case nttModule:
		addRoots(t, p.base)
		t.Include("ntt.cl")
	case airModule:
		t.Define("D", uint64(p.ext.D))
		addInstructionSet(t)
		t.Include("air.cl")
	case friModule:
		addExtension(t, p.ext)
		t.Include("fri.cl")
	case maskModule:
		t.Include("mask.cl")
	case keccakModule, keccakBytesModule:
		addKeccak(t, p.module == keccakBytesModule)
		t.Include("keccak.h", "sponge.h", "tree.cl")
	case sha256Module, blake3Module:
		addBlockHashes(t)
		t.Include("blocks.h", string(p.module)+".h", "tree.cl")
	default:
		addPoseidon2(t, p)
	}
	return t.String()
}

func addInstructionSet(t *source.Text) {
	t.Define("ROWS", gpusize.Rows)
	t.Define("OP_ADD", uint64(flat.Add))
	t.Define("OP_SUB", uint64(flat.Sub))
	t.Define("OP_CUBE", uint64(flat.Cube))
	t.Define("OP_OUTPUT", uint64(flat.Output))
	t.Define("NOWHERE", uint64(flat.Nowhere))
	t.Define("IN_LAST", uint64(flat.Last))
	t.Define("IN_REGISTER", uint64(flat.Register))
	t.Define("IN_SCALAR", uint64(flat.Scalar))
	t.Define("IN_MATRIX", uint64(flat.Matrix))
	t.Define("PLACES", flat.Places)
}
