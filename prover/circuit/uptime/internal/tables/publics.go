package tables

import "rpp-node/prover/circuit/gadget"

// Places of the public values, all of table beat. The first are those of every variant.
const (
	PublicChain       = 0
	PublicEpoch       = PublicChain + gadget.LimbsU64
	PublicAccumulator = PublicEpoch + 1
	PublicBefore      = PublicAccumulator + gadget.DigestLen
	PublicAfter       = PublicBefore + gadget.DigestLen
	publicCommon      = PublicAfter + gadget.DigestLen

	// Of a single window. Start and end are hours since 1970.
	PublicAddress = publicCommon
	PublicKey     = PublicAddress + gadget.DigestLen
	PublicStart   = PublicKey + gadget.DigestLen
	PublicEnd     = PublicStart + 1
	PublicHours   = PublicEnd + 1
	PublicCount   = PublicHours + 1

	// Of a batch.
	PublicWindows    = publicCommon
	PublicBatchCount = PublicWindows + gadget.DigestLen
)

// Windows is the family's own message: the list of a batch, with three blocks for each
// window, the validator's address 8 and key 8, start 1 and end 1 in hours since 1970, 6
// zeros. A place without a window has address 0; in a list of claims, zeros only.
var Windows = gadget.Domain{Family: gadget.FamilyUptime, Tag: 1}

const entryLen = 3 * gadget.Rate

// Publics is the number of public values.
func (s UptimeSize) Publics() int {
	if s.Batch() {
		return PublicBatchCount
	}
	return PublicCount
}
