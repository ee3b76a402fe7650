//width:any

package driver

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"rpp-node/prover/stark"
)

// This file describes the ways to make a proof (plans), and chooses the fastest that fits the memory. A plan combines a
// Mode with a kind of proving key. A split is a proof that several processes, its participants, make together.
//
// The width directive above tells the generator of prover/goldilocks that this file does not depend on the width of
// the field, so that it needs no 64-bit copy.

// KeyKind says how a proving key holds the preprocessed columns. Kinds can be combined into a set with |.
type KeyKind uint8

// Each kind is slower than the previous kind. No kind changes the bytes of a proof.
const (
	// KeyOrdinary stores the whole LDE and its Merkle tree.
	KeyOrdinary KeyKind = 1 << iota
	// KeyCompact stores the LDE only on the quotient domain (see CompactKey). It takes the values out of its system.
	KeyCompact
	// KeyDivided stores only the values (see NewDividedKey).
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
	// ModelledByFootprint says that package footprint predicts the key. Only KeyPlan.Memory predicts any other key.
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

// ServesSplits reports whether a participant of a split can use such a key. That includes 0, which stands for DefaultClusterKey.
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
