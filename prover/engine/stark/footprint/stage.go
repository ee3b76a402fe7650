//width:any

package footprint

// Stage names a stage of a proof, for progress and for stage tables.
type Stage string

// The stages, in order.
const (
	StagePrepare  Stage = "prepare"
	StageTrace    Stage = "trace"
	StageLookup   Stage = "lookup"
	StageQuotient Stage = "quotient"
	StageCommit   Stage = "quotient-commit"
	StageOpen     Stage = "open"
	StageReduce   Stage = "reduce"
	StageFold     Stage = "fold"
	StageGrind    Stage = "grind"
	StageQuery    Stage = "query"
	StageDone     Stage = "done"
)

// Footprint is the memory that a proof will take, in bytes, known before anything is
// allocated: it follows from the shapes alone.
type Footprint struct {
	Peak   int64           // of the whole process, resident
	Stage  Stage           // when
	Mapped map[Stage]int64 // the most that lies outside the Go heap, by stage

	// A process that keeps its memory from one proof to the next holds the maxima of all stages at once.
	Buffers int64 // the most that prover/platform/memory maps at once, including capacity that is not yet written
	Heap    int64 // the most that the proof holds in the Go heap, without its key and the constants of transforms
	Excess  int64 // what such a process needs beyond Peak

	Constants int64 // the constants of transforms, which stay in the Go heap; 0 for a participant of a split
}
