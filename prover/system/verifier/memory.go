package verifier

import (
	"sync"

	"rpp-node/prover/field"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
)

// memory is what VerifyBytes uses again from one proof to the next: the decoded proof, and
// the lists of the low-degree test. Left to the collector, it would be twice a proof's size
// each time.
type memory[T field.Element] struct {
	proof codec.MemoryOf[T]
	fri   fri.VerifierOf[T]
}

// memories are those of accepted proofs: a proof that is refused takes its own along, so
// that nobody who sends one can make us keep anything.
// There is one pool for each length of an element.
var memories [field.WideDegree + 1]sync.Pool
