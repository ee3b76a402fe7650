//width:any

package stark

import "rpp-node/prover/engine/stark/footprint"

// Stage names a stage of a proof, for progress and for stage tables.
type Stage = footprint.Stage

// The stages, in order.
const (
	StagePrepare  = footprint.StagePrepare
	StageTrace    = footprint.StageTrace
	StageLookup   = footprint.StageLookup
	StageQuotient = footprint.StageQuotient
	StageCommit   = footprint.StageCommit
	StageOpen     = footprint.StageOpen
	StageReduce   = footprint.StageReduce
	StageFold     = footprint.StageFold
	StageGrind    = footprint.StageGrind
	StageQuery    = footprint.StageQuery
	StageDone     = footprint.StageDone
)

// Footprint is the memory that a proof will take, in bytes, known before anything is
// allocated: it follows from the shapes alone.
type Footprint = footprint.Footprint
