package succession

import "time"

// Tick is the time between two calls of Planner.Observe. The limits below count these calls.
const Tick = time.Second

const (
	// silentTicks is how long a voter that gossip calls alive may not answer the leader.
	silentTicks = 5
	// lagTicks is how old the committed entries may be that a voter's log lacks.
	lagTicks = 10

	// A tick at which this voter cannot serve adds strainStep to its strain, and any other tick takes 1 away. A leader
	// hands over at strainLimit, which four bad ticks in a row reach. The other voters have reported by then
	// whether they share the problem.
	strainStep, strainLimit = 2, 8

	// A leader with a slow disk still serves, so it waits for ten bad ticks in a row.
	slowStrainLimit = 10 * strainStep
	// syncFactor is how many times shorter the syncs of a much faster disk are.
	syncFactor = 4
	// A voter remembers for rememberTicksMin that it was a slow leader, and for rememberGrowth times longer after each
	// repetition, up to rememberTicksMax. Repetitions count until it has remembered nothing for rememberTicksMax.
	rememberTicksMin, rememberGrowth, rememberTicksMax = 2 * 60, 8, 24 * 60 * 60

	// A successor must have been able to serve for steadyTicks after one problem, and for steadyAgainTicks after several.
	// The cluster refuses jobs during that wait, which is worse than an occasional transfer.
	steadyTicks, steadyAgainTicks = 20, 40
	// A problem that returns within relapseTicks is the same problem. After forgetTicks, earlier problems no longer count.
	relapseTicks, forgetTicks = 5, 600
	// retryTicks is the time between two attempts to hand over.
	retryTicks = 10

	// availableBytesMin is the least space that a successor must have above its reserve.
	availableBytesMin = 4 << 20
	// spaceFactor is how many times more space a successor must have than a leader that refuses only large jobs.
	spaceFactor = 2
)

// SlowSyncTime is the time of a sync from which a disk delays jobs noticeably. A job waits for about six syncs.
const SlowSyncTime = 100 * time.Millisecond

// blockedAfter is how long the probes of a link must fail before the link counts as blocked.
const blockedAfter = 10 * time.Second
