//go:build unix

package kernels_test

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"golang.org/x/sys/cpu"

	"rpp-node/prover/air"
	"rpp-node/prover/air/packet"
	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/bytehash"
	"rpp-node/prover/internal/hash/keccak"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/poseidon2"
)

// These are all known cases in which a vector set does not have a kernel of its own.
var (
	sha256AVX512 = exception{kernels.AVX512, kernels.AVX2, true,
		"SHA-256 has no AVX-512 kernel"}
	byteHashesNEON = exception{kernels.NEON, kernels.Portable, true,
		"SHA-256 and BLAKE3 use libraries on arm64"}
	masksAVX512 = exception{kernels.AVX512, kernels.AVX2, true,
		"AES takes most of the time of the masks, so their sampling has no AVX-512 kernel"}
	masksNEON = exception{kernels.NEON, kernels.Portable, true,
		"the sampling of the masks has no NEON kernel"}
	benchmarkTraces = exception{kernels.NEON, kernels.Portable, true,
		"the traces of the benchmark circuits have no NEON kernels"}
)

// size is the length of the operands, which makes the cost of a call negligible.
const size = 1 << 11

// operations lists the hot operations. They are prepared for the active set.
func operations(t *testing.T) []operation {
	return slices.Concat(
		keccakOperations(), byteHashOperations(), poseidon2Operations(t), nttOperations(), vectorOperations(),
		extensionOperations[field.E](field.KoalaBear4, "4", "4"),
		extensionOperations[field.E](field.KoalaBear5, "5", "5"),
		extensionOperations[field.E](field.BabyBear5, "5", "Binomial5"),
		extensionOperations[field.E8](field.KoalaBear8, "8", "8"),
		constraintOperations(), traceOperations(), maskOperations(),
		goldilocksFieldOperations(), goldilocksConstraintOperations(), goldilocksNTTOperations(), goldilocksPoseidon2Operations(),
	)
}

func op(dir string, run func(), names ...string) operation {
	return operation{dir: dir, kernels: names, run: run}
}

func (o operation) unless(e ...exception) operation {
	o.except = e
	return o
}

// shortName is the name of a field in the names of kernels.
var shortName = map[*field.Field]string{field.KoalaBear: "KB", field.BabyBear: "BB"}

func keccakOperations() []operation {
	const width = 64
	rows, digests := make([]uint32, size*4), make([]uint32, size*4/width*keccak.DigestWords)
	leaves, pairs := []keccak.Segment{{Words: rows, Width: width, Stride: width}}, rows[:2*len(digests)]
	// On arm64, the kernels call the rounds that the CPU supports.
	rounds := "permute"
	switch {
	case runtime.GOARCH == "arm64" && cpu.ARM64.HasSHA3:
		rounds = "roundsSHA3"
	case runtime.GOARCH == "arm64":
		rounds = "roundsPlain"
	}
	// With AVX2, all four hashes spend their time in the bit-sliced permutation.
	unlessSliced := func(name string) string {
		if kernels.Active() == kernels.AVX2 {
			return "permuteSliced"
		}
		return name
	}
	var states [25][keccak.Batch]uint64
	return []operation{
		op("internal/hash/keccak", func() { keccak.LaneSpongeSegments(digests, leaves) }, unlessSliced("absorb")),
		op("internal/hash/keccak", func() { keccak.Sum256Segments(digests, leaves) }, unlessSliced("absorb256")),
		op("internal/hash/keccak", func() { keccak.CompressPairs(digests, pairs) }, unlessSliced("compress")),
		op("internal/hash/keccak", func() { keccak.Sum256Pairs(digests, pairs) }, unlessSliced("compress256")),
		op("internal/hash/keccak", func() { keccak.PermuteBatch(&states, &states) }, "permute", rounds),
	}
}

func maskOperations() []operation {
	masks, dst := mask.New(field.KoalaBear, new([mask.SeedBytes]byte), nil, nil, nil), make([]field.Elem, mask.BlockElements)
	fill := op("engine/mask", func() { masks.Fill(dst, mask.Stream{}, 0) }, "accept").unless(masksAVX512, masksNEON)
	// AES in software takes over 99 % of the time. Go uses it with the build tag purego, or without AES instructions.
	fill.smallShare = true
	return []operation{fill}
}

func byteHashOperations() (list []operation) {
	const width = 256
	rows, digests := make([]uint32, size*4), make([]uint32, size*4/width*keccak.DigestWords)
	leaves := []bytehash.Segment{{Words: rows, Width: width, Stride: width}}
	return append(list,
		op("internal/hash/bytehash", func() { bytehash.SHA256.Segments(digests, leaves) }, "sha256(Extension)?").unless(sha256AVX512, byteHashesNEON),
		op("internal/hash/bytehash", func() { bytehash.BLAKE3.Segments(digests, leaves) }, "blake3").unless(byteHashesNEON))
}

func poseidon2Operations(t *testing.T) (list []operation) {
	const width = 64
	rows, digests := make([]field.Elem, size*4), make([]field.Elem, size*4/width*poseidon2.DigestLen)
	// AVX-512 has three kinds of kernels. Those for IFMA and floating point serve only the default numbers of rounds.
	hash := func(p *poseidon2.Perm, a kernels.Arithmetic, defaultRounds bool) operation {
		leaves := []poseidon2.Segment{{Values: rows, Width: width, Stride: width}}
		name, setting := "permuteNarrow", a.String()
		switch {
		case kernels.Active() != kernels.AVX512:
			name, setting = "permute", kernels.Selected()
		case defaultRounds && a == kernels.Float:
			name = "permuteFloat"
		case defaultRounds && cpu.X86.HasAVX512IFMA:
			name = "permute"
		}
		return op("poseidon2", func() {
			defer func(before string) { _ = kernels.Select(before) }(kernels.Selected())
			_ = kernels.Select(setting)
			p.SpongeRows(digests, p.Width()-poseidon2.DigestLen, leaves)
		}, fmt.Sprint(name, shortName[p.Field()], p.Width()))
	}
	for f := range shortName {
		for _, stateWidth := range []int{16, 24} {
			standard := poseidon2.New(f, stateWidth)
			c := standard.Constants()
			c.Internal = c.Internal[2:]
			shorter, err := poseidon2.FromConstants(f, stateWidth, c)
			if err != nil {
				t.Fatal(err)
			}
			list = append(list, hash(standard, kernels.Integer, true), hash(standard, kernels.Float, true), hash(shorter, kernels.Float, false))
		}
	}
	return list
}

func nttOperations() []operation {
	const width, log = 32, 9
	f, values := field.KoalaBear, make([]field.Elem, width<<(log+1))
	each := func(n int, body func(from, to int)) { body(0, n) }
	extend := func() { ntt.Extend(f, each, values, width, log, 1, ntt.Natural, f.One(), f.FromUint(3)) }
	return []operation{op("engine/ntt", extend, `forward\w*`, `inverse\w*`)}
}

func vectorOperations() []operation {
	f, dst, a := field.KoalaBear, make([]field.Elem, 8*size), make([]field.Elem, 8*size)
	return []operation{
		op("field", func() { f.AddVec(dst, a, a) }, "addVec"),
		op("field", func() { f.SubVec(dst, a, a) }, "subVec"),
		op("field", func() { f.MulVec(dst, a, a) }, "mulVec"),
		op("field", func() { f.ScaleVec(dst, a, 1) }, "scaleVec"),
		op("field", func() { f.AddScalarVec(dst, a, 1) }, "addScalarVec"),
		op("field", func() { f.RSubScalarVec(dst, 1, a) }, "rsubScalarVec"),
		op("field", func() { f.MulAddVec(dst, a, 1, a) }, "mulAddVec"),
		op("field", func() { f.Dot(a, a) }, "dotVec"),
	}
}

// extensionOperations takes the parts of the kernels' names that depend on the degree and on the modulus.
func extensionOperations[T field.Element](ext *field.Ext, degree, modulus string) []operation {
	const width = 256
	x, dst, a, base := field.Over[T](ext), make([]T, size), make([]T, 2*size), make([]field.Elem, 8*size)
	z, b, points := x.Monomial(1), a[:size], base[:size]
	powers, sum, weights := x.NewPowers(z, width), x.NewRowSum(width, 1), [][]T{a[:len(base)/width]}
	dots := "rowDots" + degree
	switch {
	case ext.Wide() && runtime.GOARCH == "arm64":
		dots = "rowDots4Of8"
	case ext.Wide():
		dots = "rowDots4"
	}
	return []operation{
		op("field", func() { x.MulVec(dst, b, b) }, "extMul"+modulus),
		op("field", func() { x.MulAddVec(dst, b, b) }, "extMulAdd"+modulus),
		op("field", func() { x.MulBaseVec(dst, b, points) }, "extMulBase"+degree),
		op("field", func() { x.AffineVec(dst, z, z, b) }, "extAffine"+degree),
		op("field", func() { x.ScaleAddVec(dst, z, b) }, "extScaleAdd"+degree),
		op("field", func() { x.FoldVec(dst, a, z, points) }, "extFold"+degree),
		op("field", func() { x.InverseDifferences(dst, z, points) }, "extPoly"+degree),
		op("field", func() { sum.Add(base, width, weights) }, "rowSum"),
		op("field", func() { powers.RowDots(dst[:len(base)/width], base, width, width) }, dots),
	}
}

func constraintOperations() []operation {
	const width = 256
	b := air.NewBuilder(field.KoalaBear, "squares", width, 0)
	for c := range width {
		b.AssertZero(b.Main(c).Square())
	}
	table := b.Table()
	m := packet.Compile(field.KoalaBear, &table, width).NewMachine(nil)
	m.Rows(0, 0)[0] = make([]field.Elem, width)
	coefs := make([]field.Elem, width*field.WideDegree)
	return []operation{
		op("air/packet", func() { m.Run(1, func(int, []field.Elem) {}) }, "op[0-9a-f]{2}"),
		op("air/packet", func() { m.FoldWide(1, 4, coefs) }, "fold4"),
		op("air/packet", func() { m.FoldWide(1, 5, coefs) }, "fold5"),
		op("air/packet", func() { m.FoldWide(1, 8, coefs) }, "fold4Of8"),
	}
}

func traceOperations() []operation {
	const rows = 64
	f, states := field.KoalaBear, bench.KeccakInputs(2)
	list := []operation{
		op("circuit/bench", func() { bench.KeccakTrace(f, states, 6, 1).Put() }, "bits").unless(benchmarkTraces),
	}
	for f, name := range shortName {
		p := bench.NewPermutation(f, 16)
		trace := matrix.New(rows, p.Width())
		list = append(list, op("circuit/bench", func() { p.Fill(trace, 0) }, "(sboxes|external|partial)"+name).unless(benchmarkTraces))
	}
	return list
}
