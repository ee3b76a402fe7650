package circuittest_test

// elsewhere lists, by Mutant.Key, what these tests find no lie for and others do.
var elsewhere = map[string]string{
	// TestChainsRefuses of gadget/xmss.
	"chains 84dbf117222432f3": "a chain of four steps, the first of which ends minus one chain",
	"chains 0526e65ed9a3eceb": "a chain of four steps",
	"chains e0608cf55aacc711": "a run that stops before the end of a chain",
	"chains a09d65ee79f1fe12": "a run of 59 chains",

	// TestEveryConstraint of gadget/path.
	"update be4b44e2e814bf4a": rootChanges,
	"update 33103b62a2fbc235": rootChanges,
	"update cbf0050792799037": rootChanges,
	"update bb69812a1b2203ce": rootChanges,
	"update e0e5984995677a64": rootChanges,
	"update 3d7da276f1ba354c": rootChanges,
	"update 0d2c8ae9a6037fe4": rootChanges,
	"update 55c344b184305f34": rootChanges,

	// TestEveryConstraintOfGrowTable and TestGrowTableAsksForNodes of gadget/path.
	"update 86de82688c9eed81": "a run that begins to append on its way",
	"update e287c5ff491c84a4": "parted paths that are one again",
	"update b0299682fab7267d": "paths that were never one",
	"update 613e0d1d8b59c937": "the new leaf is the last of its half",
	"update 71dabe29ed6f512c": "the old leaf is the first of its half",
	"update 0d489b573e067824": leftHalf,
	"update 4421d45300fb09ee": leftHalf,
	"update 405c890fbf098a9b": leftHalf,
	"update 3617114638a9aa3e": leftHalf,
	"update 03a886a1ebd432f9": leftHalf,
	"update 0b908fce12df8245": leftHalf,
	"update eb5c9e01a12868a1": leftHalf,
	"update 6b157241e4074571": leftHalf,
	"update 9643032c711c0157": "an old leaf that is not under the old root",
}

const (
	rootChanges = "a root that changes on the way, one element of it"
	leftHalf    = "another tree before the new leaf, one element of its root"
)

// redundant lists what can be left out of a circuit without harm, by Mutant.Key, each with
// the reason. It is there because it costs no column and says what a column is. Each thing
// follows from all others, also from others listed here: of a link's flag and its successor's,
// one must be kept. This file has the entries for shared tables; register adds those of families.
var redundant = map[string]string{
	// Flags of Sponge. On the last row, real is last, as nothing goes on.
	"sponge 92f361ec496d93df": "real is 0 or 1: a row whose real is neither goes on, so the next is real, and a real row only follows one whose real is 1",
	"sponge 6b0f93cde66187b4": "last is 0 or 1: a row whose last is neither ends and goes on, so the next row's index is 0 and one more than this one's",
	"sponge 34483a68838e4c6d": "last only on real rows: one that is last and not real goes on, minus once, so the next row is real, which only follows a real one",
	"sponge 4df015ed780d487a": "the last row ends its message: it would go on in the first row, whose capacity is that of a first block; finding such an end is finding a preimage",
}
