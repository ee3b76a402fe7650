//width:any

package engine

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"rpp-node/prover/engine/stark"
)

// A proof can trade time for memory in two ways, and neither changes its bytes. The Mode says how the proof is made: on
// a CPU, on a GPU, split among several processes (the participants), or frugally, which recomputes rows of the LDE
// instead of storing them. The KeyKind says how much the proving key stores. A plan is one combination of the two.
//
// Dimensions.Plans lists the plans, fastest first. A Job without a plan calls Choose for the first plan that
// fits the memory. For example, with plans that need 9 GiB (GPU), 6 GiB (CPU) and 2 GiB (frugal), a limit of 8 GiB
// selects the second. A limit of 1 GiB selects the third although it does not fit, and the caller may refuse it.
//
// The width directive above tells the generator of prover/goldilocks that this file does not depend on the width of
// the field, so that it needs no 64-bit copy.

// KeyKind says how a proving key holds the preprocessed columns, which the circuit fixes for all proofs. "The values"
// are these columns before they are extended to the LDE. Kinds can be combined into a set with |.
type KeyKind uint8

// Each kind is slower than the previous kind. No kind changes the bytes of a proof.
const (
	// KeyOrdinary stores the whole LDE and its Merkle tree.
	KeyOrdinary KeyKind = 1 << iota
	// KeyCompact stores only the rows of the LDE on which the quotient is evaluated (see CompactKey). Building it takes
	// the values out of the circuit's system.System.
	KeyCompact
	// KeyDivided stores only the values, and a proof extends and hashes them as it needs them (see NewDividedKey).
	KeyDivided
	keyKindsEnd

	// AnyKey is the set of all kinds. It is for a caller that makes its key after it has chosen a plan.
	AnyKey = keyKindsEnd - 1
)

// KeyTraits are the properties of a kind of key on which plans depend.
type KeyTraits struct {
	Name string
	// ReadsAllRows says that the key can supply every row of the LDE, as a GPU and a participant of a split require.
	ReadsAllRows bool
	// Shared says that each participant of a split makes only its own part of the key.
	Shared bool
	// ModelledByFootprint says that package footprint, which predicts the memory of a proof, knows this kind of key.
	// The memory of any other kind is predicted only by KeyPlan.Memory.
	ModelledByFootprint bool
	// ValuesCopies counts the copies of the preprocessed values that a worker's device keeps beside the key. A proof's
	// footprint omits them (see DeviceValuesBytes).
	ValuesCopies int64
	// Streamed says that a worker's device reads the values from a stream into the key, so that no other copy exists.
	Streamed bool
}

var traitsOfKeys = map[KeyKind]KeyTraits{
	KeyOrdinary: {Name: "ordinary", ReadsAllRows: true, ModelledByFootprint: true, ValuesCopies: 2},
	KeyCompact:  {Name: "compact", Streamed: true},
	KeyDivided:  {Name: "divided", ReadsAllRows: true, Shared: true, ModelledByFootprint: true},
}

// Traits is zero unless k is a single, known kind.
func (k KeyKind) Traits() KeyTraits { return traitsOfKeys[k] }

// Name is empty unless k is a single, known kind.
func (k KeyKind) Name() string { return k.Traits().Name }

// ServesSplits reports whether a participant of a split can use such a key. It is true for 0, which leaves the choice
// to DefaultClusterKey.
func (k KeyKind) ServesSplits() bool { return k == 0 || k.Traits().ReadsAllRows }

// ReadsInPlace reports whether a device's key refers to the buffer in which the values arrived, without a copy.
func (k KeyKind) ReadsInPlace() bool {
	t := k.Traits()
	return t.Name != "" && t.ValuesCopies == 0 && !t.Streamed
}

// KeyValues are the preprocessed values from which a device makes a key.
type KeyValues struct {
	Bytes []byte
	// Stream, if set, replaces Bytes. It is read only after the key's memory has been admitted.
	Stream io.Reader
}

// ProvingPlan is one way to make a proof.
type ProvingPlan struct {
	Mode
	Key KeyKind
	// Footprint is the memory of a process that makes the key and the proof.
	Footprint stark.Footprint
	KeyMemory KeyMemory
	// Notice explains to the user why the plan differs from the wanted mode. It is empty if there is nothing to explain.
	Notice string
}

// ProvingPlans is the result of Dimensions.Plans. It is never empty, and the fastest plan is the first. It ends with
// the plans for one CPU, in descending order of memory.
type ProvingPlans []ProvingPlan

// Smallest returns the plan without a split that needs the least memory.
func (p ProvingPlans) Smallest() ProvingPlan { return p[len(p)-1] }

// Index returns the position of the first plan that fits all limits. The limits are in bytes, and 0 is no limit. If no plan
// fits, the result is the first plan without a split that needs no more mebibytes than Smallest, and the caller decides
// whether to refuse it.
func (p ProvingPlans) Index(limits ...int64) int {
	available := tightestLimit(limits)
	if i := slices.IndexFunc(p, func(plan ProvingPlan) bool { return Fits(plan.Footprint.Peak, available) }); i >= 0 {
		return i
	}
	least := Mebibytes(p.Smallest().Footprint.Peak) << 20
	return slices.IndexFunc(p, func(plan ProvingPlan) bool { return !plan.Split && Fits(plan.Footprint.Peak, least) })
}

// Choose returns the plan at Index, with a notice if the limits have ruled out the GPU or have forced frugal mode.
func (p ProvingPlans) Choose(limits ...int64) ProvingPlan {
	chosen, available := p[p.Index(limits...)], tightestLimit(limits)>>20
	var notices []string
	if chosen.Notice != "" {
		notices = append(notices, chosen.Notice)
	}
	if p[0].GPU && !chosen.GPU {
		notices = append(notices, CPUFallbackNotice(fmt.Sprintf("a proof on the GPU needs %d MiB of main memory, but only %d MiB are available",
			Mebibytes(p[0].Footprint.Peak), available)))
	}
	// normal is the fastest plan for one CPU. If even that plan is frugal, the limits are not the cause.
	normal := p[slices.IndexFunc(p, func(plan ProvingPlan) bool { return !plan.GPU && !plan.Split })]
	if chosen.Frugal && !chosen.Split && !normal.Frugal {
		notices = append(notices, fmt.Sprintf(
			"the proof needs %d MiB, but only %d MiB are available, so it is made in frugal mode, which needs %d MiB and takes longer",
			Mebibytes(normal.Footprint.Peak), available, Mebibytes(chosen.Footprint.Peak)))
	}
	chosen.Notice = strings.Join(notices, "; ")
	return chosen
}

// tightestLimit returns the least limit that is not 0, or 0.
func tightestLimit(limits []int64) (least int64) {
	for _, limit := range limits {
		if limit > 0 && (least == 0 || limit < least) {
			least = limit
		}
	}
	return least
}
