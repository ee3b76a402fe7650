package costmodel

import (
	"math/bits"
	"slices"
)

// Before the scheduler splits a proof among a group of devices (a coordinator and its helpers), it must know whether
// the proof fits their memory, how much of it each should get, and how long it will then take. This file answers these
// questions with a simple model, which measures the rows of the proof's low-degree extension in two units:
//
//   - A block (usually a coset) is the unit of memory. A device computes and stores a whole block, even if it needs only
//     some of its rows.
//   - A shard, which is a block or an equal part of one, is the unit of work. Each device gets consecutive shards.
//
// A faster device should get more shards, as long as the blocks that they touch fit its memory. cutInto has an example.
// The scheduler calls SplitProfile.Cut for a new group, and CutWithShardCount when devices join or leave a proof.

// SplitProfile says how the work and the memory of a job divide among the devices of a group. A job with the zero
// SplitProfile is never split.
type SplitProfile struct {
	// Blocks is the number of blocks of the whole proof, a power of two.
	Blocks int
	// A device with n blocks needs BaseBytes + n·BlockBytes, and ThreadBytes for each thread after the first.
	BaseBytes, BlockBytes, ThreadBytes uint64
	// Repeated and Extension are fractions of the time that one device needs for the whole proof. A member of a group
	// does:
	//
	//	Repeated                   in full
	//	Extension                  in proportion to the blocks that its shards touch
	//	1 - Repeated - Extension   in proportion to its shards
	Repeated, Extension float64
	// WireBytes is the size of the quotient polynomial's values. They cross the network, because the coordinator
	// collects them and every helper needs them.
	WireBytes uint64
}

// AssumedSplitProfile returns a profile for a job that was accepted without one. Its numbers come from measurements of
// the built-in circuit state/block-512: 16% of the time is repeated, and the quotient has one byte for every three cells
// (field elements of the traces). BlockBytes is zero, so baseBytes must be enough for a device to hold all blocks.
func AssumedSplitProfile(blocks int, baseBytes, cells uint64) SplitProfile {
	const repeated = 0.16
	return SplitProfile{Blocks: min(blocks, 1<<LogShardsMax), BaseBytes: baseBytes, Repeated: repeated, Extension: 1 - repeated, WireBytes: cells / 3}
}

const (
	// LogShardsMax is the base-2 logarithm of the largest number of shards.
	LogShardsMax = 5
	// ThreadsMax is the most threads with which a device proves a tenant's circuit. A recorded SplitProfile is not
	// valid for more threads.
	ThreadsMax = 32
	// OverloadFactor bounds how far a device may exceed its memory after other devices are lost: it may own this many
	// times the blocks that fit. It then recomputes the excess blocks whenever a step needs them.
	OverloadFactor = 2
	// finerCutGainMin is the fraction of the time that a cut with smaller shards must save to be preferred.
	finerCutGainMin = 0.03
)

// Bytes returns the memory that a device needs with the given numbers of blocks and threads.
func (h SplitProfile) Bytes(blocks, threads int) uint64 {
	return h.BaseBytes + uint64(blocks)*h.BlockBytes + uint64(min(max(threads, 1), ThreadsMax)-1)*h.ThreadBytes
}

// MaxBlocks is the number of blocks that a device can hold.
func (h SplitProfile) MaxBlocks(memory uint64, threads int) int {
	fixed := h.Bytes(0, threads)
	switch {
	case memory < fixed:
		return 0
	case h.BlockBytes == 0:
		return h.Blocks
	}
	return int(min((memory-fixed)/h.BlockBytes, uint64(h.Blocks)))
}

// Member is a device of a group.
type Member struct {
	MaxBlocks int     // the number of blocks that fit its memory
	Slowness  float64 // its time for the whole proof, divided by the coordinator's
	Serial    Serial  // the extra time that it loses to work that does not run in parallel
}

// Cut is the division of a proof among a group.
type Cut struct {
	LogShards int     // the base-2 logarithm of the number of shards
	Shares    []int   // by member, the number of consecutive shards with which it begins
	Time      float64 // as a fraction of the coordinator's time for the whole proof, without the network
}

// Cut chooses the number of shards and divides them among the members, of which members[0] is the coordinator. Smaller
// shards can balance the load better, so it tries each power of two, and takes a finer cut if that saves more than
// finerCutGainMin. ok is false if it finds no division that fits the members' memory.
func (h SplitProfile) Cut(members []Member) (best Cut, ok bool) {
	// Begin with the smallest power of two that has a shard for each block and for each member.
	for log := bits.Len(uint(max(h.Blocks, len(members)) - 1)); log <= LogShardsMax; log++ {
		if c, fits := h.cutInto(log, members); fits && (!ok || c.Time < (1-finerCutGainMin)*best.Time) {
			best, ok = c, true
		}
	}
	return best, ok
}

// CutWithShardCount is like Cut, but for a running proof, whose 2^logShards shards are already fixed. With small shards,
// a member's range may straddle a block boundary and so exceed its memory. The function then tries coarser cuts, and
// expresses the first that fits in the required shards.
func (h SplitProfile) CutWithShardCount(logShards int, members []Member) (c Cut, fits bool) {
	for log := logShards; log >= 0 && 1<<log >= max(h.Blocks, len(members)); log-- {
		c, fits = h.cutInto(log, members)
		if fits {
			return c.Refined(logShards), true
		}
	}
	return c, false
}

// Refined returns the same division with smaller shards. For example, the shares 1 and 3 of 4 shards become 2 and 6 of 8.
func (c Cut) Refined(logShards int) Cut {
	shares := make([]int, len(c.Shares))
	for i, n := range c.Shares {
		shares[i] = n << (logShards - c.LogShards)
	}
	return Cut{LogShards: logShards, Shares: shares, Time: c.Time}
}

// cutInto divides 2^logShards shards greedily. It gives each member one shard, and each further shard to the member
// that would finish first with it. fits is false if some member would get more blocks than it can hold.
//
// For example, three equal members divide 4 blocks and 8 shards as follows:
//
//	block   0   1   2   3
//	shard   0 1 2 3 4 5 6 7
//	member  0 0 1 1 1 2 2 2
//
// Members 1 and 2 both extend block 2. With Repeated = 0.2, Extension = 0.4 and no serial work, each of them needs
// 0.2 + 0.4·2/4 + 0.4·3/8 = 0.55 of the whole proof's time.
func (h SplitProfile) cutInto(logShards int, members []Member) (c Cut, fits bool) {
	shards := 1 << logShards
	perBlock := shards / h.Blocks
	// timeOf is the time of a member whose n shards touch that many blocks, in the unit of Cut.Time.
	timeOf := func(m Member, blocks, n int) float64 {
		extension := float64(h.Extension * (float64(blocks) / float64(h.Blocks)))
		rest := float64((1 - h.Repeated - h.Extension) * (float64(n) / float64(shards)))
		return m.Slowness * (h.Repeated + extension + rest + m.Serial.Total(n, len(members)))
	}
	c = Cut{LogShards: logShards, Shares: make([]int, len(members))}
	for given := range shards {
		next, least := given, 0.0  // the member that gets this shard, and its time with it
		if given >= len(members) { // Every member already has its first shard.
			next = -1
			for i, m := range members {
				n := c.Shares[i] + 1
				blocks := (n + perBlock - 1) / perBlock
				if t := timeOf(m, blocks, n); blocks <= m.MaxBlocks && (next < 0 || t <= least) { // A tie goes to the later member, a helper.
					next, least = i, t
				}
			}
		}
		if next < 0 {
			return c, false
		}
		c.Shares[next]++
	}
	// The loop above assumed that each range begins at a block boundary. A range that does not may touch one more
	// block.
	first := 0
	for i, n := range c.Shares {
		blocks := (first+n-1)/perBlock - first/perBlock + 1
		first += n
		if blocks > members[i].MaxBlocks {
			return c, false
		}
		c.Time = max(c.Time, timeOf(members[i], blocks, n))
	}
	return c, true
}

// EvenCut returns the Cut for the given number of equal devices, each of which has the memory for all blocks. The
// profile must be valid, and the number must be from 1 to the largest number of shards.
func (h SplitProfile) EvenCut(devices int) Cut {
	c, _ := h.Cut(slices.Repeat([]Member{{MaxBlocks: h.Blocks, Slowness: 1}}, devices))
	return c
}

// ParticipantBytesOf returns the most memory that a participant of the cut needs with the given number of threads. A
// participant holds every block that its shards touch. For example, with 4 shards per block, shards 3 to 5 need 2
// blocks.
func (h SplitProfile) ParticipantBytesOf(c Cut, threads int) uint64 {
	shardsPerBlock := (1 << c.LogShards) / h.Blocks
	firstShard, mostBlocks := 0, 0
	for _, share := range c.Shares {
		lastShard := firstShard + share - 1
		firstBlock, lastBlock := firstShard/shardsPerBlock, lastShard/shardsPerBlock
		mostBlocks = max(mostBlocks, lastBlock-firstBlock+1)
		firstShard += share
	}
	return h.Bytes(mostBlocks, threads)
}

// Valid reports whether a job with this profile can be split.
func (h SplitProfile) Valid() bool {
	const bytesMax = 1 << 50
	validBlocks := h.Blocks >= 2 && h.Blocks <= 1<<LogShardsMax && h.Blocks&(h.Blocks-1) == 0 // a power of two
	validBytes := max(h.BaseBytes, h.BlockBytes, h.ThreadBytes, h.WireBytes) <= bytesMax
	validFractions := h.Repeated >= 0 && h.Extension >= 0 && h.Repeated+h.Extension <= 1+1e-6 // false for NaN
	return validBlocks && validBytes && validFractions
}

// ValidOrZero returns the profile if it is valid, and otherwise the zero SplitProfile.
func (h SplitProfile) ValidOrZero() SplitProfile {
	if !h.Valid() {
		return SplitProfile{}
	}
	return h
}
