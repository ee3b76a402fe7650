package workcost

import (
	"slices"
	"sync"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/engine"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// Work is the computed cost of a proof, in the unit of engine.Cells.
type Work struct {
	fixed    float64 // start-up, grinding and the encoding of the proof
	grinding float64 // the part of fixed whose time is random
	growing  float64 // proportional to the size of the trace
}

// Total returns all the work.
func (w Work) Total() float64 { return w.fixed + w.growing }

// FixedShare returns the share of the work that does not grow with the trace.
func (w Work) FixedShare() float64 { return w.shareOf(w.fixed) }

// GrindingShare returns the share of the work whose time is random.
func (w Work) GrindingShare() float64 { return w.shareOf(w.grinding) }

func (w Work) shareOf(part float64) float64 {
	if part == 0 {
		return 0
	}
	return part / w.Total()
}

// Of computes the work of a job whose key has these parts: family, variant, profile and hash. The cells of a user's circuit
// already count all its work, including the fixed costs, so they are not divided.
// The same holds for any key that this software cannot analyse.
func Of(key [4]string, cells uint64) Work {
	w, ok := builtInWork(key)
	if !ok {
		return Work{growing: float64(cells)}
	}
	w.growing *= float64(cells)
	return w
}

type circuitName struct {
	family, variant, profile string
	hash                     merkle.Kind
}

// analysed maps a circuitName to its work. It holds only names that this software knows, which are few.
var analysed sync.Map

// builtInWork is the work of a built-in circuit, with growing given for one cell of its trace. An unknown
// variant has the costs of its family's default variant.
func builtInWork(key [4]string) (Work, bool) {
	v, known := Variants()[key[0]+"/"+key[1]]
	if !known {
		v, known = Variants()[key[0]]
	}
	profile, err := soundness.ProfileByName(key[2])
	hash, hashKnown := merkle.KindByName(key[3])
	if !known || err != nil || !hashKnown {
		return Work{}, false
	}
	name := circuitName{v.Family, v.KeyName(), profile.Name, hash}
	if w, found := analysed.Load(name); found {
		return w.(Work), true
	}
	sys, err := derive.Check(v.Variant, profile, hash)
	if err != nil {
		return Work{}, false
	}
	heights := v.Heights[len(v.Heights)-1]
	var doubled []int
	for _, h := range heights {
		doubled = append(doubled, h+1)
	}
	withoutGrinding := *sys
	withoutGrinding.FRI.QueryPoWBits = 0

	all := float64(engine.Cells(sys, heights))
	grinding := all - float64(engine.Cells(&withoutGrinding, heights))
	growing := min(float64(engine.Cells(sys, doubled))-all, all-grinding)
	w := Work{fixed: all - growing, grinding: grinding, growing: growing / float64(v.CellCount())}
	analysed.Store(name, w)
	return w, true
}

// Variant is a built-in variant. Its cells are counted once, because that builds its circuit.
type Variant struct {
	*circuit.Variant
	CellCount func() uint64
}

// Variants has each variant under family/variant, as keys name it, and each default variant under its family's name.
var Variants = sync.OnceValue(func() map[string]Variant {
	all := map[string]Variant{}
	for _, f := range circuit.Families() {
		for _, v := range slices.Concat(f.Former, f.Variants) {
			name := f.Name + "/" + v.KeyName()
			all[name] = Variant{&v, sync.OnceValue(v.Cells)}
			if v.Name == f.Default { // The newest version comes last.
				all[f.Name] = all[name]
			}
		}
	}
	return all
})
