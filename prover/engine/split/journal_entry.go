//width:any

package split

import "time"

// The directive above says that this file also serves the 64-bit field, and is not copied to prover/goldilocks.
//
// The participants of a split proof are a coordinator and its helpers. They compute each step of the prover separately
// for each shard, which is a range of rows, and each participant keeps a journal of its results.

// Entry is a journal's record of the result of one step for one shard. The participant has either computed the result
// or, as the coordinator, received it from a helper. After an invalid proof, the journals of a group are compared to
// find the faulty participant. An entry named "refused" or "resumed" only marks an event, and has no result.
type Entry struct {
	Name         string // the readable name of the step
	Shard        int
	Step, Result Digest // the digests of the step's inputs and of the result
	Conducted    bool   // this participant was the coordinator of the step
	// CPU is the time that this participant has spent on the result, by Clock.CPU. One request can cover several shards,
	// and its whole time is recorded with the first of them. The journal's first entry includes loading the traces.
	CPU time.Duration

	// The remaining fields are set only if Conducted is true.
	By             int       // the rank of the participant that computed the result; 0 is the coordinator
	Moved          Move      // why the shard has moved to that participant, if it has
	From, To       time.Time // when the request began, and when its result was recorded
	Sent, Received int64     // the bytes of a request, recorded with its first shard
}

// CommitKey and QueryKey are the names of the steps that commit to and open a divided key, which is a proving key whose
// preprocessed columns are divided into shards. A coordinator skips these steps if its own key has the results, so two
// correct runs of a proof may differ in them. A run with a new divided key has them all.
const CommitKey, QueryKey = "commit-key", "query-key"

// Move is the reason why a shard has gone to another participant.
type Move string

// These are the reasons for a move.
const (
	Stolen    Move = "stolen"    // its owner had not started it, or a helper has prepared to take it over
	Hedged    Move = "hedged"    // its owner was late, and another participant computed it first
	Inherited Move = "inherited" // its owner was lost
)

// MaxEntries limits the length of a journal. A very unlucky search for a proof of work (grinding), which takes
// many steps, can reach the limit.
const MaxEntries = 4096
